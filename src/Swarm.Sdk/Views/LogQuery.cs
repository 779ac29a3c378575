namespace Swarm.Sdk.Views;

/// <summary>Selects part of an activity's log.</summary>
/// <param name="Campaign">An id, an id prefix, a name, or <c>last</c>.</param>
/// <param name="Activity">A name, or an index such as <c>@3</c>.</param>
/// <param name="Attempt">The attempt, from 1; 0 for the latest.</param>
/// <param name="Follow">Whether to keep streaming until the attempt ends.</param>
/// <param name="TailLines">The number of lines from the end; 0 for all that are retained.</param>
public sealed record LogQuery(
    string Campaign, string Activity, int Attempt = 0, bool Follow = false, int TailLines = 0);
