using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Configuration;
using Swarm.Agent.Staging.Transfers;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Staging;

public sealed class TransferLimiterTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Transfers_share_the_bandwidth_of_their_link_only()
    {
        TransferLimiter limiter = new(new FabricOptions { Root = "/", LinkBytesPerSecond = 1000 }, _time);
        using TransferLimiter.Flow first = await limiter.BeginAsync("alpha", "c", default);
        using TransferLimiter.Flow second = await limiter.BeginAsync("alpha", "c", default);
        using TransferLimiter.Flow other = await limiter.BeginAsync("beta", "c", default);

        Task one = first.ThrottleAsync(1000, default).AsTask();
        Task two = second.ThrottleAsync(1000, default).AsTask();
        Task three = other.ThrottleAsync(500, default).AsTask();
        _time.Advance(TimeSpan.FromMilliseconds(500));
        await three;
        Assert.False(one.IsCompleted);

        _time.Advance(TimeSpan.FromMilliseconds(500));
        await one;
        Assert.False(two.IsCompleted);

        _time.Advance(TimeSpan.FromSeconds(1));
        await two;
    }

    [Fact]
    public async Task A_link_limits_concurrent_transfers_and_records_traffic_per_campaign()
    {
        TransferLimiter limiter = new(new FabricOptions { Root = "/", LinkTransfers = 1 }, _time);
        TransferLimiter.Flow first = await limiter.BeginAsync("alpha", "one", default);
        Task<TransferLimiter.Flow> second = limiter.BeginAsync("alpha", "two", default).AsTask();
        await first.ThrottleAsync(7, default);
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.False(second.IsCompleted);

        first.Dispose();
        (await second).Dispose();

        Assert.Equal(
            [new TrafficRow("alpha", "one", 1, 7, 2_000_000), new TrafficRow("alpha", "two", 1, 0, 0)], limiter.Rows);
    }

    [Fact]
    public async Task A_canceled_wait_releases_its_link_slot()
    {
        TransferLimiter limiter = new(new FabricOptions { Root = "/", TransferSlots = 1, LinkTransfers = 1 }, _time);
        TransferLimiter.Flow busy = await FetchAsync("https://beta/x", default);
        using CancellationTokenSource cancel = new();
        Task<TransferLimiter.Flow> waiting = FetchAsync("https://alpha/x", cancel.Token);
        await cancel.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        busy.Dispose();

        Assert.True(FetchAsync("https://alpha/x", default).IsCompletedSuccessfully);

        Task<TransferLimiter.Flow> FetchAsync(string place, CancellationToken ct) =>
            limiter.BeginAsync((DataRef.Uri)DataRef.Parse(place), isUpload: false, "c", ct).AsTask();
    }
}
