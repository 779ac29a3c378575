using Swarm.Core.Primitives;
using Swarm.Core.Topology;

namespace Swarm.Core.Messages;

/// <summary>
/// A ring search or evaluation, which is too slow for the core's thread. It is a pure function of its fields, so it can
/// run anywhere, and its result returns as an input.
/// </summary>
/// <param name="By">The proposer.</param>
/// <param name="Epoch">The view.</param>
/// <param name="Generation">The generation that the rings will have.</param>
/// <param name="Rows">The members' latency reports.</param>
public sealed record RingTask(MemberKey By, long Epoch, long Generation, LatencyReports Rows)
{
    /// <summary>The installed rings; null if the view has none yet.</summary>
    public RingSet? Current { get; init; }

    /// <summary>The initial rings of a search; null to start from scratch.</summary>
    public RingSet? Start { get; init; }

    /// <summary>The proposal to evaluate; null to search.</summary>
    public RingProposal? Proposal { get; init; }

    /// <summary>The number of moves that a search tries.</summary>
    public int Steps { get; init; }

    /// <summary>The random seed of a search.</summary>
    public ulong Seed { get; init; }
}
