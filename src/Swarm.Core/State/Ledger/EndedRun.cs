namespace Swarm.Core.State.Ledger;

/// <summary>A run whose end a log entry reports.</summary>
/// <param name="Graph">The campaign.</param>
/// <param name="Index">The activity.</param>
/// <param name="Agent">The agent that ran it.</param>
/// <param name="Micros">
/// Its run time normalized to speed 1, in microseconds; negative if it failed in a way that may be the agent's fault.
/// </param>
/// <param name="OutputBytes">The size of its outputs.</param>
internal readonly record struct EndedRun(
    CampaignGraph Graph, int Index, AgentId Agent, long Micros, long OutputBytes = 0)
{
    /// <summary>The name of the campaign's owner, for a successful run.</summary>
    internal string Owner { get; init; } = "";

    /// <summary>The size of a successful run's inputs; 0 if it is unknown.</summary>
    internal long InputBytes { get; init; }

    /// <summary>The peak memory of a successful run; 0 if it was not measured.</summary>
    internal long PeakMemoryBytes { get; init; }

    internal bool IsSuccess => Micros >= 0;
}
