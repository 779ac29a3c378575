namespace Swarm.Core.Messages;

/// <summary>
/// An agent's offer to a bucket's proposer: how much more work it accepts, and each activity's cost there. A later bid
/// replaces an earlier one. The bidder declines any activity that was ready at its basis and is not listed.
/// </summary>
/// <param name="Epoch">The epoch in which it is valid.</param>
/// <param name="Bucket">The bucket.</param>
/// <param name="Number">Its number within the incarnation; the highest is current.</param>
/// <param name="Basis">The last log entry that the bidder had applied.</param>
/// <param name="BudgetMilliCores">
/// The additional work that it accepts now. An agent with no budget may still bid, since it may be worth waiting for.
/// </param>
/// <param name="BusyMicros">
/// The time until each busy lane becomes free, in microseconds; see <see cref="Policies.LaneSchedule"/>.
/// </param>
/// <param name="Items">The activities that it would run, with their costs.</param>
public sealed record Bid(
    long Epoch,
    int Bucket,
    long Number,
    ulong Basis,
    int BudgetMilliCores,
    IReadOnlyList<long> BusyMicros,
    IReadOnlyList<BidItem> Items)
{
    /// <summary>The maximum number of lanes in a bid. With more cores, each lane represents several.</summary>
    public const int MaxLanes = 32;

    /// <summary>The bidder's free memory in bytes; null from an agent that does not report it.</summary>
    public long? FreeMemoryBytes { get; init; }

    /// <summary>The bidder's free accelerators; null from an agent that does not report them.</summary>
    public int? FreeGpus { get; init; }
}
