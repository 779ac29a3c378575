using Swarm.Core.Messages;

namespace Swarm.Core.Policies;

/// <summary>
/// The expected times at which an agent's cores become free. An agent with many cores is modelled with fewer lanes of
/// several cores each.
/// </summary>
internal sealed class LaneSchedule
{
    private readonly long[] _free;
    private readonly long _milliCoresPerLane;

    /// <summary>Creates the schedule of an idle agent.</summary>
    internal LaneSchedule(int milliCores)
        : this(milliCores, [])
    {
    }

    /// <summary>Creates the schedule of a partly busy agent.</summary>
    /// <param name="milliCores">Its millicores.</param>
    /// <param name="busyMicros">The time until each busy lane is free. The other lanes are free.</param>
    internal LaneSchedule(int milliCores, IReadOnlyList<long> busyMicros)
    {
        int cores = Math.Max(1, milliCores / 1000);
        _free = new long[Math.Min(cores, Bid.MaxLanes)];
        _milliCoresPerLane = Math.Max(1, (long)Math.Max(1, milliCores) / _free.Length);
        for (int i = 0; i < _free.Length && i < busyMicros.Count; i++)
        {
            _free[i] = busyMicros[i];
        }

        Array.Sort(_free);
    }

    private LaneSchedule(LaneSchedule other)
    {
        _free = [.. other._free];
        _milliCoresPerLane = other._milliCoresPerLane;
    }

    /// <summary>The time until each busy lane is free.</summary>
    internal IReadOnlyList<long> BusyMicros => [.. _free.Where(micros => micros > 0)];

    /// <summary>An independent copy.</summary>
    internal LaneSchedule Copy() => new(this);

    /// <summary>The time until this many cores are free, in microseconds.</summary>
    internal long WaitMicros(int milliCores) => _free[LanesFor(milliCores) - 1];

    /// <summary>The millicores that are free after a time.</summary>
    internal long FreeMilliCoresAfter(long micros) => _free.Count(free => free <= micros) * _milliCoresPerLane;

    /// <summary>Delays each lane to at least its time in another schedule of the same agent.</summary>
    internal void RaiseTo(LaneSchedule other)
    {
        for (int i = 0; i < _free.Length; i++)
        {
            _free[i] = Math.Max(_free[i], other._free[i]);
        }
    }

    /// <summary>Adds a run to the lanes that are free first.</summary>
    internal void Take(int milliCores, long runMicros)
    {
        int lanes = LanesFor(milliCores);
        long end = _free[lanes - 1]
            + (lanes == 1 ? (long)(runMicros * (double)milliCores / _milliCoresPerLane) : runMicros);

        // The other lanes are in order, so those that are free sooner only move to the front.
        int next = lanes;
        for (; next < _free.Length && _free[next] < end; next++)
        {
            _free[next - lanes] = _free[next];
        }

        _free.AsSpan(next - lanes, lanes).Fill(end);
    }

    private int LanesFor(int milliCores) =>
        (int)Math.Clamp((milliCores + _milliCoresPerLane - 1) / _milliCoresPerLane, 1, _free.Length);
}
