namespace Swarm.Dashboard.Charts;

/// <summary>The span of broker time that a chart shows.</summary>
public readonly record struct TimeWindow(long FromMicros, long ToMicros)
{
    private const long Second = 1_000_000;
    private const int MaxTicks = 8;

    private static readonly long[] s_steps =
    [
        1000, 2000, 5000, 10_000, 20_000, 50_000, 100_000, 200_000, 500_000,
        .. new long[] { 1, 2, 5, 10, 15, 30, 60, 120, 300, 600, 900, 1800, 3600, 7200, 10_800, 21_600, 43_200, 86_400 }
            .Select(seconds => seconds * Second),
    ];

    public long LengthMicros => Math.Max(1, ToMicros - FromMicros);

    /// <summary>The position of a time, from 0 at the start to 1 at the end.</summary>
    public double At(long micros) => Math.Clamp((double)(micros - FromMicros) / LengthMicros, 0, 1);

    public bool Overlaps(long fromMicros, long toMicros) => toMicros >= FromMicros && fromMicros <= ToMicros;

    /// <summary>The times in the window that are a round interval after an origin.</summary>
    public IEnumerable<long> Ticks(long originMicros)
    {
        long least = LengthMicros / MaxTicks;
        long step = s_steps.FirstOrDefault(step => step > least, ((least / s_steps[^1]) + 1) * s_steps[^1]);
        for (long tick = originMicros + ((FromMicros - originMicros + step - 1) / step * step);
            tick <= ToMicros; tick += step)
        {
            yield return tick;
        }
    }
}
