using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.History;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// A received bid and its unused remainder, checked against the log. Run times come from the log rather than the bid,
/// and the claimed budget is capped at what the bidder can have free.
/// </summary>
internal sealed class ReceivedBid
{
    /// <summary>Twelve days: effectively never, and sums of such times cannot overflow.</summary>
    private const long MaxMicros = 1L << 40;

    private readonly Member _member;
    private readonly ReplicatedState _state;
    private readonly AgentPerformanceTracker _performance;
    private readonly Dictionary<ActivityId, BidItem> _items = [];
    private readonly List<(Resources Needs, long Micros)> _assigned = [];
    private int _speed = 1000;
    private long _brokerMicros;
    private bool _isClamped;

    internal ReceivedBid(Member member, Bid bid, ReplicatedState state)
    {
        _member = member;
        _state = state;
        _performance = state.Performance;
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

    internal Capabilities Capabilities => _member.Capabilities;

    /// <summary>Its terms for an activity as the bidder stated them; null if it has none.</summary>
    internal RecordedBid? Record(ActivityId activity) =>
        _items.TryGetValue(activity, out BidItem item)
            ? new RecordedBid(_member.Agent, Bid.BudgetMilliCores, item) : null;

    internal Bid Bid { get; }

    /// <summary>The bidder's capacity in the current batch; null before the first batch.</summary>
    internal WorkerCapacity Worker { get; private set; } = null!;

    /// <summary>The number of items that the current batch has not assigned.</summary>
    internal int RemainingItems { get; set; }

    /// <summary>
    /// Starts a batch. Assignments applied since the bid count; reservations for earlier batches do not.
    /// </summary>
    internal void Begin(long brokerMicros)
    {
        RemainingItems = _items.Count;
        _speed = _performance.SpeedOf(_member);
        Resources offered = _member.Capabilities.Total;
        Worker = new WorkerCapacity(
            _member.Key,
            offered,
            _speed,
            Bid.BudgetMilliCores,
            new LaneSchedule(offered.MilliCores, [.. Bid.BusyMicros.Select(micros => Math.Min(micros, MaxMicros))]))
        {
            ClusterPlugins = _member.Capabilities.ClusterPlugins,
            Timeline = () => _performance.TimelineOf(_member, _brokerMicros),
            OvertakingOf = work => OvertakingRule.For(_state, _member, work),
        };
        Worker.Limit(Bid.FreeMemoryBytes ?? long.MaxValue, Bid.FreeGpus ?? int.MaxValue);
        foreach ((Resources needs, long micros) in _assigned)
        {
            Worker.Take(needs, micros);
        }

        _brokerMicros = brokerMicros;
        _isClamped = false;
        long max = _performance.MaxBudget(_member, brokerMicros);
        if (!Worker.IsWithin(max))
        {
            ClampToLog();
        }

        Worker.Limit(max);
    }

    /// <summary>Whether the bid lists this attempt. In a large swarm most bids do not.</summary>
    internal bool Contains(ActivityId activity, Attempt attempt) =>
        _items.TryGetValue(activity, out BidItem item) && item.Attempt == attempt;

    /// <summary>The bid's item for an attempt, with the run time at the bidder; null if it is not on offer.</summary>
    /// <param name="activity">The activity.</param>
    /// <param name="attempt">The ready attempt.</param>
    /// <param name="milliCores">The millicores that it needs; null for a job of the bidder's cluster.</param>
    /// <param name="runMicros">Its expected run time at speed 1.</param>
    internal BidItem? Find(ActivityId activity, Attempt attempt, int? milliCores, long runMicros) =>
        _items.TryGetValue(activity, out BidItem item) && item.Attempt == attempt
        && (milliCores is not { } needed || IsWorthWaitingFor(needed))
            ? item with { RunMicros = RunMicros(runMicros) } : null;

    /// <summary>
    /// Reserves capacity for an assignment in an undecided slot, unless the bidder has read further in the log.
    /// </summary>
    internal void Reserve(BatchItem item, Resources needs, long runMicros, ulong appliedSequence)
    {
        if (Find(item.Activity, item.Attempt, needs.MilliCores, runMicros) is { } terms)
        {
            RemainingItems--;
            Worker.Take(needs, terms.MoveMicros + terms.RunMicros);
        }
        else if (Bid.Basis <= appliedSequence)
        {
            Worker.Take(needs, 0);
        }
    }

    /// <summary>Deducts an applied assignment.</summary>
    internal void Take(ActivityId activity, Resources needs, long runMicros)
    {
        if (_items.Remove(activity, out BidItem item))
        {
            _assigned.Add((needs, item.MoveMicros + RunMicros(runMicros)));
        }
    }

    // The bidder claims enough budget, or the log shows why it is busy and for how long.
    private bool IsWorthWaitingFor(int milliCores)
    {
        if (Bid.BudgetMilliCores > 0
            && Bid.BudgetMilliCores >= Math.Min(milliCores, _member.Capabilities.Total.MilliCores))
        {
            return true;
        }

        if (!_performance.IsBusyFor(_member, milliCores, _brokerMicros))
        {
            return false;
        }

        ClampToLog();
        return true;
    }

    private void ClampToLog()
    {
        if (!_isClamped)
        {
            _isClamped = true;
            Worker.RaiseTo(_performance.LanesOf(_member, _brokerMicros));
        }
    }

    private long RunMicros(long atSpeedOne) => Math.Min(MaxMicros, atSpeedOne * 1000 / _speed);
}
