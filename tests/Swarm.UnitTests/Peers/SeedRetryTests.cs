using Swarm.Agent.Peers.Contracts;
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

    [Theory]
    [InlineData("down foreign")]
    [InlineData("foreign down")]
    [InlineData("starting foreign")]
    [InlineData("foreign starting")]
    [InlineData("starting refusing")]
    [InlineData("refusing starting")]
    public async Task A_seed_that_may_come_up_is_awaited_whatever_its_place(string seeds)
    {
        SkippedPauses time = new();
        Task<string> Ask(string seed) => time.Pauses.Count == 3 && (seed is "down" or "starting")
            ? Task.FromResult(seed) : throw FailureOf(seed);

        await SeedRetry.TryAsync(seeds.Split(' '), Ask, time, CancellationToken.None, TimeSpan.FromHours(1));

        Assert.Equal(3, time.Pauses.Count);
    }

    [Theory]
    [InlineData("refusing down foreign", "revoked")]
    [InlineData("down refusing foreign", "revoked")]
    [InlineData("foreign refusing down", "revoked")]
    [InlineData("foreign foreign", "enrol; or, if that is not a member's address, name one with --join")]
    public async Task A_refusal_by_a_member_or_by_all_seeds_is_final(string seeds, string message)
    {
        SkippedPauses time = new();

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => SeedRetry.TryAsync<string>(
            seeds.Split(' '), seed => throw FailureOf(seed), time, CancellationToken.None, TimeSpan.FromHours(1)));

        Assert.Equal((ErrorCode.PeerRefused, message), (refused.Code, refused.Message));
        Assert.Empty(time.Pauses);
    }

    [Theory]
    [InlineData("down foreign", "start down. Only if that does not help: enrol")]
    [InlineData("foreign down off", "start down; or start one of off. Only if that does not help: enrol")]
    [InlineData("down starting", "not yet")]
    [InlineData("starting down", "not yet")]
    [InlineData("", "no address is known")]
    public async Task A_round_with_a_seed_that_is_down_fails_as_unreachable(string seeds, string message)
    {
        SwarmException failed = await Assert.ThrowsAsync<SwarmException>(() => SeedRound.AskAsync<string>(
            seeds.Split(' ', StringSplitOptions.RemoveEmptyEntries), seed => throw FailureOf(seed)));

        Assert.Equal((ErrorCode.PeerUnreachable, message), (failed.Code, failed.Message));
    }

    private static SwarmException FailureOf(string seed) => seed switch
    {
        "foreign" => new RejectedServerException("enrol"),
        "refusing" => new SwarmException(ErrorCode.PeerRefused, "revoked"),
        "starting" => new SwarmException(ErrorCode.NotReady, "not yet"),
        _ => new SwarmException(ErrorCode.PeerUnreachable, $"start {seed}"),
    };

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
