using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Workers.Node;
using Xunit;

namespace Swarm.IntegrationTests.Workers;

/// <summary>A jump of the host's clock stands for a suspension.</summary>
public sealed class WallTimeTests
{
    private static readonly TimeSpan s_second = TimeSpan.FromSeconds(1);

    private readonly FakeTimeProvider _host = new();

    private TimeSpan Age => _host.GetUtcNow() - _host.Start;

    [Theory]
    [InlineData(0, 9000, 540)]
    [InlineData(100, 700, 640)]
    [InlineData(100, 650, 590)]
    [InlineData(100, 9000, 640)]
    [InlineData(1000, 1600, 1540)]
    [InlineData(100, 600, 540)]
    [InlineData(100, null, 640)]
    public async Task A_worker_gets_its_suspended_time_back_unless_the_batch_system_denies_that(
        int suspended, int? jobEnd, int leaves)
    {
        using RunningClock clock = new(_host);
        WallTime wall = new(() => Task.FromResult((jobEnd * s_second) - Age), clock);
        wall.EndWithin(600 * s_second);

        _host.Advance(suspended * s_second);
        while (await wall.TickAsync() is { Ticks: > 0 } pause)
        {
            _host.Advance(pause);
        }

        Assert.Equal(leaves, Age.TotalSeconds);
    }

    [Fact]
    public void Timers_stand_still_through_each_suspension()
    {
        using RunningClock clock = new(_host);
        using CancellationTokenSource limit = new(10 * s_second, clock);
        int ticks = 0;
        using ITimer periodic = clock.CreateTimer(_ => ticks++, null, 2 * s_second, 2 * s_second);

        Array.ForEach([2, 3600, 2, 2, 30, 2, 1], seconds => _host.Advance(seconds * s_second));
        Assert.Equal((false, 4), (limit.IsCancellationRequested, ticks));
        _host.Advance(s_second);

        Assert.Equal((true, 5, 3630_000_000), (limit.IsCancellationRequested, ticks, clock.SuspendedMicros));
    }
}
