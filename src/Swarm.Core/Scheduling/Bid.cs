namespace Swarm.Core.Scheduling;

/// <summary>
/// An agent's word to a bucket's proposer: how much more work it would take, and what each activity would cost there.
/// A later bid replaces an earlier one; what was ready at its basis and is not in it, the bidder declines.
/// </summary>
/// <param name="Epoch">The epoch in which it holds.</param>
/// <param name="Bucket">The bucket it is about.</param>
/// <param name="Number">Counts the bids of one incarnation; the highest holds.</param>
/// <param name="Basis">The sequence up to which the bidder had folded the log.</param>
/// <param name="BudgetMilliCores">
/// How much more work it takes now, in thousandths of a core. An agent that takes none may still bid: it may be worth
/// waiting for.
/// </param>
/// <param name="BusyMicros">
/// After what times its lanes become free, in microseconds, those left out that are free; see
/// <see cref="Policies.LaneBoard"/>.
/// </param>
/// <param name="Items">The activities it would run, with their terms.</param>
public sealed record Bid(
    long Epoch,
    int Bucket,
    long Number,
    ulong Basis,
    int BudgetMilliCores,
    IReadOnlyList<long> BusyMicros,
    IReadOnlyList<BidItem> Items)
{
    /// <summary>The most lanes a bid tells of; of agents with more cores each stands for several.</summary>
    public const int MaxLanes = 32;

    /// <summary>The bidder's free memory in bytes; null from an agent that does not report it.</summary>
    public long? FreeMemoryBytes { get; init; }

    /// <summary>The bidder's free accelerators; null from an agent that does not report them.</summary>
    public int? FreeGpus { get; init; }
}
