using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Configuration;
using Swarm.Agent.Staging.Transfers;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Fabric;

public sealed class TrafficBookTests
{
    private readonly FakeTimeProvider _time = new();

    [Fact]
    public async Task Transfers_of_one_link_share_what_it_may_bring_and_those_of_another_do_not_wait()
    {
        TransferLimiter book = new(new FabricOptions { Root = "/", LinkBytesPerSecond = 1000 }, _time);
        using TransferLimiter.Flow first = await book.BeginAsync("alpha", "c", default);
        using TransferLimiter.Flow second = await book.BeginAsync("alpha", "c", default);
        using TransferLimiter.Flow other = await book.BeginAsync("beta", "c", default);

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
    public async Task A_link_takes_so_many_transfers_at_a_time_and_tells_what_each_campaign_moved()
    {
        TransferLimiter book = new(new FabricOptions { Root = "/", LinkTransfers = 1 }, _time);
        TransferLimiter.Flow first = await book.BeginAsync("alpha", "one", default);
        Task<TransferLimiter.Flow> second = book.BeginAsync("alpha", "two", default).AsTask();
        await first.ThrottleAsync(7, default);
        _time.Advance(TimeSpan.FromSeconds(2));
        Assert.False(second.IsCompleted);

        first.Dispose();
        (await second).Dispose();

        Assert.Equal(
            [new TrafficRow("alpha", "one", 1, 7, 2_000_000), new TrafficRow("alpha", "two", 1, 0, 0)], book.Rows);
    }

    [Fact]
    public async Task Who_gives_up_waiting_for_a_slot_leaves_its_link_to_others()
    {
        TransferLimiter book = new(new FabricOptions { Root = "/", TransferSlots = 1, LinkTransfers = 1 }, _time);
        TransferLimiter.Flow busy = await FetchAsync("https://beta/x", default);
        using CancellationTokenSource enough = new();
        Task<TransferLimiter.Flow> waiting = FetchAsync("https://alpha/x", enough.Token);
        await enough.CancelAsync();
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => waiting);
        busy.Dispose();

        Assert.True(FetchAsync("https://alpha/x", default).IsCompletedSuccessfully);

        Task<TransferLimiter.Flow> FetchAsync(string place, CancellationToken ct) =>
            book.BeginAsync((DataRef.Uri)DataRef.Parse(place), isUpload: false, "c", ct).AsTask();
    }
}
