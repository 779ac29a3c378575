using Swarm.Model;
using Swarm.Sdk;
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

        await Assert.ThrowsAsync<IOException>(() => new Reconnect(time).RunAsync<int>(
            _ => throw new IOException(), failure => failure is IOException, CancellationToken.None));

        Assert.Equal([100, 200, 400, 800, 1600, 3000, 3000], time.Waits.Take(7));
        Assert.InRange(time.Waits.Sum(), 120_000, 123_000);
    }

    [Fact]
    public async Task A_watch_that_gives_up_says_how_to_get_the_values()
    {
        using SwarmClient client = new([AgentAddress.OfSocket("gone", "/nowhere/agent.sock")], new SkippingTime());

        SwarmException error = await Assert.ThrowsAsync<SwarmException>(
            async () => await new ResumingWatch(client.Connection, "fit", 0, 0).ReadAsync(default).ToListAsync());

        Assert.Matches("^No agent answers at .*again with --id fit ", error.Message);
    }

    [Fact]
    public async Task A_result_or_a_permanent_failure_ends_the_retries()
    {
        SkippingTime time = new();
        int attempts = 0;

        int result = await new Reconnect(time).RunAsync(
            _ => ++attempts < 3 ? throw new IOException() : Task.FromResult(attempts),
            failure => failure is IOException,
            CancellationToken.None);
        await Assert.ThrowsAsync<FormatException>(() => new Reconnect(time).RunAsync<int>(
            _ => throw new FormatException(), failure => failure is IOException, CancellationToken.None));

        Assert.Equal(3, result);
        Assert.Equal([100, 200], time.Waits);
    }

    [Fact]
    public async Task A_quiet_watch_outlasts_each_outage_that_is_shorter_than_it_has_lasted()
    {
        SkippingTime time = new();
        Reconnect reconnect = new(time);
        int connections = 0;

        await Assert.ThrowsAsync<IOException>(() => reconnect.RunAsync(
            token => reconnect.MoveNextAsync(WatchAsync().GetAsyncEnumerator(token)).AsTask(),
            failure => failure is IOException,
            CancellationToken.None));

        // Three connections of 20 minutes without an event, and then an hour's wait.
        Assert.InRange(time.Waits.Sum(), 3_600_000, 3_604_000);

        IAsyncEnumerable<int> WatchAsync() => AsyncEnumerable.Range(0, 1).Select(int (_) =>
        {
            time.Advance(TimeSpan.FromMinutes(++connections <= 3 ? 20 : 0));
            throw new IOException();
        });
    }
}
