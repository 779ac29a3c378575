using Swarm.Core.Messages;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// The bids that this proposer had for its latest assignments. They only explain; no decision reads them.
/// </summary>
internal sealed class RecentBids
{
    /// <summary>The most bids that are kept for one assignment.</summary>
    internal const int MaxBidders = 16;

    private const int Capacity = 16_384;

    private readonly Queue<RecordedBid> _bids = new();

    internal void Add(RecordedBid bid)
    {
        if (_bids.Count == Capacity)
        {
            _bids.Dequeue();
        }

        _bids.Enqueue(bid);
    }

    internal IReadOnlyList<RecordedBid> Of(ActivityId activity, Attempt attempt) =>
        [.. _bids.Where(bid => bid.Item.Activity == activity && bid.Item.Attempt == attempt)];
}
