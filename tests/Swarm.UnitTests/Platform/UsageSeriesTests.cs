using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.UnitTests.Platform;

/// <summary>The bounded samples of CPU and memory.</summary>
public sealed class UsageSeriesTests
{
    private const long Second = 1_000_000;

    private readonly FakeTimeProvider _time = new();

    [Fact]
    public void A_long_run_keeps_its_start_its_CPU_time_and_its_peak_at_an_even_resolution()
    {
        UsageSeries series = new(_time, TimeSpan.MaxValue);
        for (int second = 0; second < 10_000; second++)
        {
            AddSecond(series, second % 2 * 1000, second == 77 ? 9 : 1);
        }

        UsageSample[] samples = series.Read();

        Assert.Equal(UsageSeries.MaxSamples, samples.Length);
        Assert.Equal(10_000 * Second, samples[0].AgeMicros + samples[0].LengthMicros);
        Assert.Equal(10_000 * Second, samples.Sum(one => one.LengthMicros));
        Assert.Equal(500, samples.Sum(one => one.CpuPermille * one.LengthMicros) / (10_000.0 * Second), 0.5);
        Assert.Single(samples, one => one.MemoryBytes == 9);
        Assert.InRange(samples.Max(one => one.LengthMicros), 0, 2 * 10_000 * Second / UsageSeries.MaxSamples);
    }

    [Fact]
    public void Gaps_are_never_merged_away_and_old_samples_are_dropped()
    {
        UsageSeries series = new(_time, TimeSpan.FromHours(1));
        for (int i = 0; i < 200; i++)
        {
            _time.Advance(TimeSpan.FromSeconds(1));
            AddSecond(series, i, 0);
        }

        Assert.Equal(Enumerable.Range(80, UsageSeries.MaxSamples), series.Read().Select(one => one.CpuPermille));
        _time.Advance(TimeSpan.FromHours(1));
        Assert.Equal([new UsageSample(3600 * Second, Second, 199, 0)], series.Read());
    }

    [Fact]
    public void An_attempts_readings_become_a_sample_a_second_and_a_dip_of_its_CPU_time_counts_once()
    {
        AttemptSampler sampler = new(_time, cpuMicros: 5 * Second);
        foreach ((long cpuSeconds, long bytes) in
            new (long, long)[] { (6, 8), (7, 2), (7, 3), (1, 3), (7, 1), (8, 1) })
        {
            _time.Advance(TimeSpan.FromMilliseconds(500));
            sampler.Add(cpuSeconds * Second, bytes);
        }

        Assert.Equal(
            [new(2 * Second, Second, 2000, 8), new(Second, Second, 0, 3), new UsageSample(0, Second, 1000, 1)],
            sampler.Series.Read());
    }

    private void AddSecond(UsageSeries series, int cpuPermille, long memoryBytes)
    {
        long start = _time.GetTimestamp();
        _time.Advance(TimeSpan.FromSeconds(1));
        series.Add(start, _time.GetTimestamp(), cpuPermille, memoryBytes);
    }
}
