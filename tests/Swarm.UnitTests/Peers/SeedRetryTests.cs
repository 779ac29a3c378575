using Swarm.Agent.Peers.Enrolment;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Peers;

public sealed class SeedRetryTests
{
    [Fact]
    public async Task The_pause_between_rounds_grows_to_two_seconds()
    {
        SkippedPauses time = new();
        Task<string> Ask(string seed) => time.Pauses.Count < 12
            ? throw new SwarmException(ErrorCode.NotReady, "not yet") : Task.FromResult(seed);

        await SeedRetry.TryAsync(["a"], Ask, time, CancellationToken.None, TimeSpan.FromHours(1));

        Assert.Equal([200, 400, 600, 800, 1000, 1200, 1400, 1600, 1800, 2000, 2000, 2000], time.Pauses);
    }

    private sealed class SkippedPauses : TimeProvider
    {
        internal List<int> Pauses { get; } = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (period == Timeout.InfiniteTimeSpan)
            {
                Pauses.Add((int)dueTime.TotalMilliseconds);
                dueTime = TimeSpan.Zero;
            }

            return base.CreateTimer(callback, state, dueTime, period);
        }
    }
}
