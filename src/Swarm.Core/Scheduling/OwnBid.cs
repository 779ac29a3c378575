namespace Swarm.Core.Scheduling;

/// <summary>This agent's bid, with local state that is not sent.</summary>
/// <param name="Bid">The bid. Its items must be copied before it is sent.</param>
/// <param name="IsHopeful">Whether the bidder expects a proposal, so that silence indicates a faulty proposer.</param>
/// <param name="IsWhole">Whether no item was omitted for lack of memory or GPUs.</param>
/// <param name="IsAsked">Whether the proposer waits for this bid.</param>
internal readonly record struct OwnBid(Bid Bid, bool IsHopeful, bool IsWhole, bool IsAsked)
{
    /// <summary>
    /// Whether the bidder should have received work by now, even if the proposer waited for a better agent.
    /// </summary>
    internal bool IsOwed { get; init; }

    /// <summary>Changes when the bid must be resent although it looks the same.</summary>
    internal long News { get; init; }

    /// <summary>Changes when the costs of the same activities may have changed.</summary>
    internal long Prices { get; init; }
}
