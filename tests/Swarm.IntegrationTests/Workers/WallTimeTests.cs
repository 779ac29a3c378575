using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Workers.Node;
using Xunit;

namespace Swarm.IntegrationTests.Workers;

public sealed class WallTimeTests
{
    [Theory]
    [InlineData(0, 9000, true, 540)]
    [InlineData(100, 700, true, 640)]
    [InlineData(100, 650, true, 590)]
    [InlineData(100, 9000, true, 640)]
    [InlineData(1000, 1600, true, 1540)]
    [InlineData(100, 600, true, 540)]
    [InlineData(100, null, true, 540)]
    [InlineData(100, 700, false, 540)]
    public async Task Running_work_gets_the_suspended_time_that_the_batch_system_adds(
        int suspended, int? jobEnd, bool hasRuns, int leaves)
    {
        FakeTimeProvider time = new();
        WallTime wall = new(() => Task.FromResult((jobEnd * TimeSpan.FromSeconds(1)) - Age()), time);
        wall.EndWithin(TimeSpan.FromSeconds(600));
        await wall.TickAsync(hasRuns);

        time.Advance(TimeSpan.FromSeconds(suspended));
        while (await wall.TickAsync(hasRuns) is { Ticks: > 0 } pause)
        {
            time.Advance(pause);
        }

        Assert.Equal(leaves, Age().TotalSeconds);
        Assert.Equal(suspended > 0, wall.Reason.Contains("suspension", StringComparison.Ordinal));

        TimeSpan Age() => time.GetUtcNow() - time.Start;
    }
}
