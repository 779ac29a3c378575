using Swarm.Core.Messages;

namespace Swarm.Simulation.World;

/// <summary>
/// Keeps new protocol versions out of a simulated swarm's id. The id selects committees and proposers, so each version
/// would otherwise give every seed another run.
/// </summary>
internal static class StableSwarmId
{
    /// <summary>
    /// The last version that changes an id. Never raise it: tests and mutants name seeds for the runs that they give.
    /// </summary>
    private const int LastProtocol = 18;

    /// <summary>An entry as a simulated log stores it.</summary>
    internal static LogEntry Apply(LogEntry entry) => entry is LogEntry.Founded { Protocol: > LastProtocol } founded
        ? founded with { ProtocolInId = LastProtocol } : entry;
}
