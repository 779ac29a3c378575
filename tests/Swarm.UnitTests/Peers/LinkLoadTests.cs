using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Peers.Routing;
using Xunit;

namespace Swarm.UnitTests.Peers;

public sealed class LinkLoadTests
{
    private readonly FakeTimeProvider _time = new();

    [Theory]
    [InlineData(15, 0)]
    [InlineData(63, 21)]
    [InlineData(1000, 30)]
    public void Many_links_share_their_routine_pings(int links, int seconds) =>
        Assert.Equal(seconds, new LinkLoad(new(), _time) { Links = links }.RoutineInterval.TotalSeconds);

    [Theory]
    [InlineData(63, 1, 1)]
    [InlineData(63, 0, 3)]
    [InlineData(15, 1, 3)]
    public async Task Only_a_starved_agent_with_many_links_redials_one_at_a_time(int links, int waited, int atOnce)
    {
        LinkLoad load = new(new(), _time) { Links = links, Starvation = new(_time, () => new(0, 0, waited)) };
        _time.Advance(TimeSpan.FromSeconds(1));
        TaskCompletionSource answered = new();
        int begun = 0;
        async Task<int> DialAsync(CancellationToken token)
        {
            int number = ++begun;
            await answered.Task.WaitAsync(token);
            return number;
        }

        Task<int>[] dials = [.. Enumerable.Range(0, 3).Select(_ => load.RedialAsync(DialAsync, default))];
        Assert.Equal(atOnce, begun);

        answered.SetResult();
        Assert.Equal([1, 2, 3], (await Task.WhenAll(dials)).Order());
    }
}
