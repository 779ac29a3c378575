using Microsoft.Extensions.Time.Testing;
using Swarm.Dashboard.Pages;
using Swarm.Dashboard.Server;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Dashboard;

/// <summary>What pages read in the background, and how often.</summary>
public sealed class BackgroundCacheTests
{
    private static readonly CancellationToken s_none = CancellationToken.None;

    private readonly FakeTimeProvider _time = new();
    private int _reads;

    [Fact]
    public async Task A_value_is_read_again_only_when_its_campaign_changed_or_it_was_displaced()
    {
        BackgroundCache<int> cache = new(2, (_, _) => Task.FromResult(++_reads), _time, s_none);
        List<int> values = [];

        foreach ((string id, int version) in new[] { ("a", 1), ("a", 1), ("a", 2), ("b", 1), ("c", 1), ("a", 2) })
        {
            values.Add((await cache.GetAsync(id, version, s_none))!.Value);
        }

        Assert.Equal([1, 1, 2, 3, 4, 5], values);
    }

    [Fact]
    public async Task A_page_waits_a_second_for_a_slow_read_and_starts_no_other()
    {
        TaskCompletionSource<int> slow = new();
        BackgroundCache<int> cache = new(9, (id, _) => id == "slow" ? slow.Task : Task.FromResult(7), _time, s_none);
        (string, long)[] wanted = [("slow", 1), ("next", 1)];

        Task<IReadOnlyDictionary<string, Fetched<int>>> first = cache.GetAsync(wanted, s_none);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Empty(await first);
        Assert.Empty(await cache.GetAsync(wanted, s_none));

        slow.SetResult(3);
        await cache.JoinAsync();
        Assert.Equal([3, 7], (await cache.GetAsync(wanted, s_none)).Values.Select(one => one.Value));

        // The read took 1 s, so its value is kept for 9 s although the campaign has changed.
        slow = new();
        slow.SetResult(4);
        Assert.Equal(3, (await cache.GetAsync("slow", 2, s_none))!.Value);
        _time.Advance(TimeSpan.FromSeconds(9));
        Assert.Equal(4, (await cache.GetAsync("slow", 2, s_none))!.Value);
    }

    [Fact]
    public async Task A_slow_value_is_read_once_and_is_null_until_then()
    {
        TaskCompletionSource<string> answer = new();
        BackgroundCache<string> cache = new(
            4,
            (_, _) =>
            {
                Interlocked.Increment(ref _reads);
                return answer.Task;
            },
            _time,
            s_none);

        Task<Fetched<string>?> first = cache.GetAsync("c", 1, s_none);
        _time.Advance(TimeSpan.FromSeconds(1));
        Assert.Null(await first);
        Assert.Null(await cache.GetAsync("c", 1, s_none));
        answer.SetResult("value");
        await cache.JoinAsync();

        Assert.Equal(("value", 1), ((await cache.GetAsync("c", 1, s_none))!.Value, _reads));
    }

    [Fact]
    public async Task A_failure_is_shown_and_tried_again_after_a_pause()
    {
        BackgroundCache<int> cache = new(
            9,
            (_, _) => ++_reads == 1 ? throw new SwarmException(ErrorCode.NotReady, "it is away") : Task.FromResult(7),
            _time,
            s_none);

        Assert.Equal("It is away.", (await cache.GetAsync("a", 1, s_none))!.Error);
        Assert.Equal("It is away.", (await cache.GetAsync("a", 1, s_none))!.Error);
        _time.Advance(TimeSpan.FromSeconds(10));
        Assert.Equal(new Fetched<int>(7, null), await cache.GetAsync("a", 1, s_none));
    }
}
