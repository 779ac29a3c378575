namespace Swarm.Core.Scheduling.Policies;

/// <summary>
/// When the cores of an agent become free, as far as anybody can expect. Agents with many cores are shown by few lanes,
/// each of which stands for several cores.
/// </summary>
internal sealed class LaneBoard
{
    private readonly long[] _free;
    private readonly long _milliCoresPerLane;

    /// <summary>A board of an idle agent.</summary>
    internal LaneBoard(int milliCores)
        : this(milliCores, [])
    {
    }

    /// <summary>A board of an agent some of whose lanes are not free yet.</summary>
    /// <param name="milliCores">What it offers, in thousandths of a core.</param>
    /// <param name="busyMicros">After what times those lanes become free, in microseconds; all others are.</param>
    internal LaneBoard(int milliCores, IReadOnlyList<long> busyMicros)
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

    private LaneBoard(LaneBoard other)
    {
        _free = [.. other._free];
        _milliCoresPerLane = other._milliCoresPerLane;
    }

    /// <summary>After what times lanes become free, those left out that are.</summary>
    internal IReadOnlyList<long> BusyMicros => [.. _free.Where(micros => micros > 0)];

    /// <summary>The same board, to be filled by itself.</summary>
    internal LaneBoard Copy() => new(this);

    /// <summary>After what time so many cores are free, in microseconds.</summary>
    internal long WaitMicros(int milliCores) => _free[LanesFor(milliCores) - 1];

    /// <summary>How many cores are free after a time, in thousandths.</summary>
    internal long FreeMilliCoresAfter(long micros) => _free.Count(free => free <= micros) * _milliCoresPerLane;

    /// <summary>No lane is free sooner than on another board of the same agent.</summary>
    internal void RaiseTo(LaneBoard other)
    {
        for (int i = 0; i < _free.Length; i++)
        {
            _free[i] = Math.Max(_free[i], other._free[i]);
        }
    }

    /// <summary>Fills the lanes that are free first with a run.</summary>
    /// <param name="milliCores">How much of the agent it takes.</param>
    /// <param name="runMicros">For how long, in microseconds.</param>
    internal void Take(int milliCores, long runMicros)
    {
        int lanes = LanesFor(milliCores);
        if (lanes == 1)
        {
            _free[0] += (long)(runMicros * (double)milliCores / _milliCoresPerLane);
        }
        else
        {
            Array.Fill(_free, _free[lanes - 1] + runMicros, 0, lanes);
        }

        Array.Sort(_free);
    }

    private int LanesFor(int milliCores) =>
        (int)Math.Clamp((milliCores + _milliCoresPerLane - 1) / _milliCoresPerLane, 1, _free.Length);
}
