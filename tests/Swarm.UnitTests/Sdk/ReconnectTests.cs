using Microsoft.Extensions.Time.Testing;
using Swarm.Sdk.Wire;
using Xunit;

namespace Swarm.UnitTests.Sdk;

/// <summary>How long and how often the SDK tries to reach an agent again.</summary>
public sealed class ReconnectTests
{
    [Fact]
    public async Task It_backs_off_from_100_ms_to_3_s_and_gives_up_after_two_minutes()
    {
        SkippingTime time = new();

        await Assert.ThrowsAsync<IOException>(() => Reconnect.RunAsync<int>(
            _ => throw new IOException(), failure => failure is IOException, time, CancellationToken.None));

        Assert.Equal([100, 200, 400, 800, 1600, 3000, 3000], time.Waits.Take(7));
        Assert.InRange(time.Waits.Sum(), 120_000, 123_000);
    }

    [Fact]
    public async Task A_result_or_a_permanent_failure_ends_the_retries()
    {
        SkippingTime time = new();
        int attempts = 0;

        int result = await Reconnect.RunAsync(
            _ => ++attempts < 3 ? throw new IOException() : Task.FromResult(attempts),
            failure => failure is IOException,
            time,
            CancellationToken.None);
        await Assert.ThrowsAsync<FormatException>(() => Reconnect.RunAsync<int>(
            _ => throw new FormatException(), failure => failure is IOException, time, CancellationToken.None));

        Assert.Equal(3, result);
        Assert.Equal([100, 200], time.Waits);
    }

    /// <summary>Records each wait and jumps to its end.</summary>
    private sealed class SkippingTime : FakeTimeProvider
    {
        internal List<int> Waits { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            Waits.Add((int)dueTime.TotalMilliseconds);
            ITimer timer = base.CreateTimer(callback, state, dueTime, period);
            Advance(dueTime);
            return timer;
        }
    }
}
