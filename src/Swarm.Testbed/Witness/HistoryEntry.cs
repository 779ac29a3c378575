namespace Swarm.Testbed;

/// <summary>One change of an activity, as the swarm reports it.</summary>
/// <param name="Agent">The agent concerned; empty for none.</param>
/// <param name="Code">The error code; 0 for none.</param>
internal sealed record HistoryEntry(
    string Campaign, string Activity, string State, long Attempt, string Agent, int Code);
