using Swarm.Core.Consensus;
using Swarm.Core.Membership;
using Swarm.Core.Scheduling.Policies;

namespace Swarm.Core.Scheduling;

/// <summary>
/// A received bid and its unused remainder, checked against the log. Run times come from the log rather than the bid,
/// and the claimed budget is capped at what the bidder can have free.
/// </summary>
internal sealed class Offer
{
    /// <summary>Twelve days: effectively never, and sums of such times cannot overflow.</summary>
    private const long MaxMicros = 1L << 40;

    private readonly Member _member;
    private readonly TrackRecord _record;
    private readonly Dictionary<ActivityId, BidItem> _items = [];
    private readonly List<(Resources Needs, long Micros)> _given = [];
    private int _speed = 1000;
    private long _brokerMicros;
    private bool _isHeldToRecord;

    internal Offer(Member member, Bid bid, TrackRecord record)
    {
        _member = member;
        _record = record;
        Bid = bid;
        foreach (BidItem item in bid.Items)
        {
            _items[item.Activity] = item with
            {
                MoveMicros = Math.Min(item.MoveMicros, MaxMicros),
                ShipMicros = Math.Min(item.ShipMicros, MaxMicros),
            };
        }
    }

    internal MemberKey Member => _member.Key;

    internal Bid Bid { get; }

    internal IEnumerable<ActivityId> Activities => _items.Keys;

    /// <summary>The bidder's capacity in the current batch; null before the first batch.</summary>
    internal Seat Seat { get; private set; } = null!;

    /// <summary>The number of items that the current batch has not assigned.</summary>
    internal int Left { get; set; }

    /// <summary>
    /// Starts a batch. Assignments applied since the bid count; reservations for earlier batches do not.
    /// </summary>
    internal void Begin(long brokerMicros)
    {
        Left = _items.Count;
        _speed = _record.SpeedOf(_member);
        Resources offered = _member.Capabilities.Resources;
        Seat = new Seat(
            _member.Key,
            offered,
            _speed,
            Bid.BudgetMilliCores,
            new LaneBoard(offered.MilliCores, [.. Bid.BusyMicros.Select(micros => Math.Min(micros, MaxMicros))]))
        {
            Timeline = () => _record.TimelineOf(_member, _brokerMicros),
        };
        Seat.Limit(Bid.FreeMemoryBytes ?? long.MaxValue, Bid.FreeGpus ?? int.MaxValue);
        foreach ((Resources needs, long micros) in _given)
        {
            Seat.Take(needs, micros);
        }

        _brokerMicros = brokerMicros;
        _isHeldToRecord = false;
        long most = _record.MostRoom(_member, brokerMicros);
        if (!Seat.IsWithin(most))
        {
            HoldToRecord();
        }

        Seat.Limit(most);
    }

    /// <summary>Whether the bid lists this attempt. In a large swarm most bids do not.</summary>
    internal bool Names(ActivityId activity, Attempt attempt) =>
        _items.TryGetValue(activity, out BidItem item) && item.Attempt == attempt;

    /// <summary>The bid's item for an attempt, with the run time at the bidder; null if it is not on offer.</summary>
    /// <param name="activity">The activity.</param>
    /// <param name="attempt">The ready attempt.</param>
    /// <param name="milliCores">The millicores that it needs.</param>
    /// <param name="runMicros">Its expected run time at speed 1.</param>
    internal BidItem? Find(ActivityId activity, Attempt attempt, int milliCores, long runMicros) =>
        _items.TryGetValue(activity, out BidItem item) && item.Attempt == attempt && IsWorthWaitingFor(milliCores)
            ? item with { RunMicros = RunMicros(runMicros) } : null;

    /// <summary>
    /// Reserves capacity for an assignment in an undecided slot, unless the bidder has read further in the log.
    /// </summary>
    internal void Reserve(BatchItem item, Resources needs, long runMicros, ulong folded)
    {
        if (Find(item.Activity, item.Attempt, needs.MilliCores, runMicros) is { } terms)
        {
            Left--;
            Seat.Take(needs, terms.MoveMicros + terms.RunMicros);
        }
        else if (Bid.Basis <= folded)
        {
            Seat.Take(needs, 0);
        }
    }

    /// <summary>Deducts an applied assignment.</summary>
    internal void Take(ActivityId activity, Resources needs, long runMicros)
    {
        if (_items.Remove(activity, out BidItem item))
        {
            _given.Add((needs, item.MoveMicros + RunMicros(runMicros)));
        }
    }

    // The bidder claims enough budget, or the log shows why it is busy and for how long.
    private bool IsWorthWaitingFor(int milliCores)
    {
        if (Bid.BudgetMilliCores > 0
            && Bid.BudgetMilliCores >= Math.Min(milliCores, _member.Capabilities.Resources.MilliCores))
        {
            return true;
        }

        if (!_record.IsBusyFor(_member, milliCores, _brokerMicros))
        {
            return false;
        }

        HoldToRecord();
        return true;
    }

    private void HoldToRecord()
    {
        if (!_isHeldToRecord)
        {
            _isHeldToRecord = true;
            Seat.RaiseTo(_record.LanesOf(_member, _brokerMicros));
        }
    }

    private long RunMicros(long atSpeedOne) => Math.Min(MaxMicros, atSpeedOne * 1000 / _speed);
}
