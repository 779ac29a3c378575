namespace Swarm.Agent.Platform;

/// <summary>
/// CPU and memory over time. A full series merges its shortest neighbouring periods, so that it loses resolution, but
/// neither its start nor a peak of memory. Thread-safe.
/// </summary>
/// <param name="maxAge">The age at which a period is dropped.</param>
internal sealed class UsageSeries(TimeProvider time, TimeSpan maxAge)
{
    internal const int MaxSamples = 120;

    private readonly Lock _gate = new();
    private readonly List<Period> _periods = [];

    /// <summary>Adds the period between two timestamps, without the part that an earlier one covers.</summary>
    internal void Add(long start, long end, double cpuPermille, long memoryBytes)
    {
        lock (_gate)
        {
            start = _periods is [.., var last] ? Math.Max(start, last.End) : start;
            if (end <= start)
            {
                return;
            }

            DropOld();
            _periods.Add(new Period(start, end, cpuPermille, memoryBytes));
            if (_periods.Count > MaxSamples)
            {
                Shrink();
            }
        }
    }

    /// <summary>The samples, oldest first.</summary>
    internal UsageSample[] Read()
    {
        lock (_gate)
        {
            DropOld();
            long now = time.GetTimestamp();
            return
            [
                .. _periods.Select(one => new UsageSample(
                    Micros(one.End, now), Micros(one.Start, one.End), (int)Math.Round(one.Cpu), one.MemoryBytes)),
            ];
        }
    }

    private long Micros(long start, long end) => (long)time.GetElapsedTime(start, end).TotalMicroseconds;

    private void DropOld()
    {
        while (_periods is [var first, ..] && time.GetElapsedTime(first.End) > maxAge)
        {
            _periods.RemoveAt(0);
        }
    }

    private void Shrink()
    {
        (int best, long shortest) = (0, long.MaxValue);
        for (int i = 0; i + 1 < _periods.Count; i++)
        {
            if (_periods[i].End == _periods[i + 1].Start && _periods[i + 1].End - _periods[i].Start < shortest)
            {
                (best, shortest) = (i, _periods[i + 1].End - _periods[i].Start);
            }
        }

        // If there are gaps between all periods, the oldest is dropped.
        if (shortest < long.MaxValue)
        {
            _periods[best + 1] = _periods[best].Plus(_periods[best + 1]);
        }

        _periods.RemoveAt(best);
    }

    private readonly record struct Period(long Start, long End, double Cpu, long MemoryBytes)
    {
        internal Period Plus(Period next) => new(
            Start,
            next.End,
            ((Cpu * (End - Start)) + (next.Cpu * (next.End - next.Start))) / (next.End - Start),
            Math.Max(MemoryBytes, next.MemoryBytes));
    }
}
