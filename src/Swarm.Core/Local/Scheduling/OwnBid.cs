using Swarm.Core.Messages;

namespace Swarm.Core.Local.Scheduling;

/// <summary>This agent's bid, with local state that is not sent.</summary>
/// <param name="Bid">The bid. Its items must be copied before it is sent.</param>
/// <param name="ExpectsProposal">
/// Whether the bidder expects a proposal, so that silence indicates a faulty proposer.
/// </param>
/// <param name="IsComplete">Whether no item was omitted for lack of memory or GPUs.</param>
/// <param name="IsAwaited">Whether the proposer waits for this bid.</param>
internal readonly record struct OwnBid(Bid Bid, bool ExpectsProposal, bool IsComplete, bool IsAwaited)
{
    /// <summary>
    /// Whether the bidder should have received work by now, even if the proposer waited for a better agent.
    /// </summary>
    internal bool ExpectsAssignment { get; init; }

    /// <summary>Changes when the bid must be resent although it looks the same.</summary>
    internal long Revision { get; init; }

    /// <summary>Changes when the costs of the same activities may have changed.</summary>
    internal long PriceRevision { get; init; }
}
