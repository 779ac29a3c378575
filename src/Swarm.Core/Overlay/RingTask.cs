using Swarm.Core.Membership;

namespace Swarm.Core.Overlay;

/// <summary>
/// Work on rings that takes too long for the loop that decides: to find better ones, or to weigh a proposal. A pure
/// function of what it holds, so that it may be done anywhere, and its result is an input like others.
/// </summary>
/// <param name="By">Who proposes.</param>
/// <param name="Epoch">The view that is meant.</param>
/// <param name="Generation">The number that the rings will have in it.</param>
/// <param name="Rows">What the members measured.</param>
public sealed record RingTask(MemberKey By, long Epoch, long Generation, LatencyRows Rows)
{
    /// <summary>The rings in use; null when the view has none of its own yet.</summary>
    public RingSet? Present { get; init; }

    /// <summary>Where a search begins; null to begin anew.</summary>
    public RingSet? Start { get; init; }

    /// <summary>What is to be weighed; null to search.</summary>
    public RingProposal? Proposal { get; init; }

    /// <summary>How many moves a search tries.</summary>
    public int Steps { get; init; }

    /// <summary>What a search draws from.</summary>
    public ulong Seed { get; init; }
}
