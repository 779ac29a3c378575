using Swarm.Core.Primitives;

namespace Swarm.Core.Policies;

/// <summary>An agent's remaining capacity and queueing time while a batch is built.</summary>
/// <param name="member">The agent.</param>
/// <param name="offered">Its total resources.</param>
/// <param name="speedPermille">Its speed; 1000 is the reference.</param>
/// <param name="roomMilliCores">The additional millicores that it accepts now.</param>
/// <param name="lanes">When its cores become free.</param>
internal sealed class WorkerCapacity(
    MemberKey member, Resources offered, int speedPermille, long roomMilliCores, LaneSchedule lanes)
{
    private ResourceSum _room = new(roomMilliCores, long.MaxValue, int.MaxValue);

    // Set by the first reservation: what was free before it, and on what terms that may still be used.
    private (ResourceSum Free, BackfillWindow Window)? _gap;
    private Overtaking? _overtaking;

    /// <summary>
    /// When its runs end by the log. Lanes have a safety margin near the end of a run, in which backfill would delay a
    /// reservation.
    /// </summary>
    internal Func<ResourceTimeline>? Timeline { get; init; }

    /// <summary>Who may overtake an activity for which it is reserved.</summary>
    internal Func<ReadyWork, Overtaking?>? OvertakingOf { get; init; }

    /// <summary>The plugins whose jobs take none of its capacity. Its bid limits their number.</summary>
    internal IReadOnlyList<string> ClusterPlugins { get; init; } = [];

    internal MemberKey Member => member;

    internal AgentId Agent => member.Agent;

    internal Resources Offered => offered;

    internal int SpeedPermille => speedPermille;

    /// <summary>Its committed cores as thousandths of its total; above 1000 if work is queued there.</summary>
    internal long LoadPermille =>
        Math.Max(0, (offered.MilliCores - _room.MilliCores) * 1000 / Math.Max(1, offered.MilliCores));

    /// <summary>Whether it accepts any work.</summary>
    internal bool IsOpen => (_gap?.Free ?? _room).MilliCores > 0;

    /// <summary>Whether an activity would be a job of its cluster.</summary>
    internal bool Submits(ActivitySpec activity) =>
        ClusterPlugins.Count > 0 && ClusterPlugins.Contains(activity.Plugin, StringComparer.Ordinal);

    /// <summary>Whether its budget covers this many cores.</summary>
    internal bool HasRoom(int milliCores) =>
        _room.MilliCores > 0 && _room.MilliCores >= Math.Min(milliCores, offered.MilliCores);

    /// <summary>Whether the memory and accelerators for an activity are free or only reserved.</summary>
    internal bool HasMemoryAndGpusFor(Resources needs) => (_gap?.Free ?? _room).CoversMemoryAndGpus(needs);

    /// <summary>Whether an activity can start in the gap before a reservation without delaying it.</summary>
    /// <param name="needs">What it needs.</param>
    /// <param name="micros">How long it takes; null if that is unknown.</param>
    internal bool CanBackfill(Resources needs, long? micros) =>
        _gap is { } gap && gap.Free.Covers(needs) && gap.Window.Admits(needs, micros);

    /// <summary>Whether an activity can start in the gap before a reservation, at the risk of delaying it.</summary>
    internal bool CanOvertake(ReadyWork work, bool isRunKnown) =>
        _gap is { } gap && gap.Free.Covers(work.Spec.Resources)
        && _overtaking?.Admits(work.Graph.Id, work.Spec, isRunKnown) == true;

    /// <summary>How long work would wait there for this many cores, in microseconds.</summary>
    internal long WaitMicros(int milliCores) => lanes.WaitMicros(milliCores);

    /// <summary>Whether its budget is at most this much.</summary>
    internal bool IsWithin(long milliCores) => _room.MilliCores <= milliCores;

    /// <summary>Caps its budget.</summary>
    internal void Limit(long milliCores) => _room = _room with { MilliCores = Math.Min(_room.MilliCores, milliCores) };

    /// <summary>Sets its free memory and accelerators, which are unlimited by default.</summary>
    internal void Limit(long memoryBytes, int gpus) => _room = _room with { MemoryBytes = memoryBytes, Gpus = gpus };

    /// <summary>Delays its lanes to at least the times that its open attempts imply.</summary>
    internal void RaiseTo(LaneSchedule expected) => lanes.RaiseTo(expected);

    /// <summary>Deducts an assignment.</summary>
    internal void Take(Resources needs, long micros)
    {
        _room = _room.Minus(needs);
        lanes.Take(needs.MilliCores, micros);
    }

    /// <summary>Reserves capacity for work that has to wait for cores.</summary>
    internal void Reserve(ReadyWork work, long micros)
    {
        Resources needs = work.Spec.Resources;
        if (_gap is null && _room.MilliCores > 0)
        {
            long start = lanes.WaitMicros(needs.MilliCores);
            ResourceSum then = _room with { MilliCores = lanes.FreeMilliCoresAfter(start) };
            start = Math.Min(start, Timeline?.Invoke().WindowFor(needs).StartMicros ?? start);
            _gap = (_room, new BackfillWindow(start, then.Minus(needs)));
            _overtaking = OvertakingOf?.Invoke(work);
        }

        Take(needs, micros);
    }

    /// <summary>Deducts an assignment that backfills or overtakes.</summary>
    internal void Backfill(Resources needs, long? micros)
    {
        (ResourceSum free, BackfillWindow window) = _gap!.Value;
        _gap = (free.Minus(needs), window.After(needs, micros));
    }
}
