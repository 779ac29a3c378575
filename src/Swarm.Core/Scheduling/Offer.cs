using Swarm.Core.Consensus;
using Swarm.Core.Membership;
using Swarm.Core.Scheduling.Policies;

namespace Swarm.Core.Scheduling;

/// <summary>
/// A bid and what is left of it, as far as it is believed: how long something runs follows from the log and is not
/// taken from the bid; who says that it has more room than it can have, has what it can have.
/// </summary>
internal sealed class Offer
{
    /// <summary>Twelve days: more is as good as never, and sums of such times stay numbers.</summary>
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

    /// <summary>The bidder in this batch; there is none before the first began.</summary>
    internal Seat Seat { get; private set; } = null!;

    /// <summary>How much of it this batch has not given away.</summary>
    internal int Left { get; set; }

    /// <summary>
    /// Begins a batch: what was given since the bid was made counts, the places kept for earlier batches do not.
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

    /// <summary>Whether it is for this attempt too: of a large swarm most are for others.</summary>
    internal bool Names(ActivityId activity, Attempt attempt) =>
        _items.TryGetValue(activity, out BidItem item) && item.Attempt == attempt;

    /// <summary>
    /// What it says of an activity, and how long that would run there; null when it does not offer it.
    /// </summary>
    /// <param name="activity">The activity.</param>
    /// <param name="attempt">The attempt that is ready.</param>
    /// <param name="milliCores">How many cores it needs, in thousandths.</param>
    /// <param name="runMicros">How long it is expected to run at speed 1, in microseconds.</param>
    internal BidItem? Find(ActivityId activity, Attempt attempt, int milliCores, long runMicros) =>
        _items.TryGetValue(activity, out BidItem item) && item.Attempt == attempt && IsWorthWaitingFor(milliCores)
            ? item with { RunMicros = RunMicros(runMicros) } : null;

    /// <summary>
    /// Keeps room for what another slot may give it, unless the bid was made by who knows more of that slot.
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

    /// <summary>Takes note of what was decided.</summary>
    internal void Take(ActivityId activity, Resources needs, long runMicros)
    {
        if (_items.Remove(activity, out BidItem item))
        {
            _given.Add((needs, item.MoveMicros + RunMicros(runMicros)));
        }
    }

    // It has room by its own word, or the log shows why not, and for how long.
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
