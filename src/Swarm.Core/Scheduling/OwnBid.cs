namespace Swarm.Core.Scheduling;

/// <summary>A bid of this agent, and what only this agent has to know of it.</summary>
/// <param name="Bid">The bid; its items are to be copied if it is said.</param>
/// <param name="IsHopeful">Whether the bidder may expect to be chosen, so that silence means a fault.</param>
/// <param name="IsWhole">Whether nothing was left out because memory or accelerators are in use.</param>
/// <param name="IsAsked">Whether anybody waits for it.</param>
internal readonly record struct OwnBid(Bid Bid, bool IsHopeful, bool IsWhole, bool IsAsked)
{
    /// <summary>
    /// Whether the bidder would have been given something by now even if somebody better was waited for.
    /// </summary>
    internal bool IsOwed { get; init; }

    /// <summary>Changes when the proposer should hear anew what is offered, though the offer looks the same.</summary>
    internal long News { get; init; }

    /// <summary>Changes when the same activities may have other terms than before.</summary>
    internal long Prices { get; init; }
}
