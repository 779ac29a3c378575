using Microsoft.Extensions.Logging.Abstractions;
using Microsoft.Extensions.Time.Testing;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Routing;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Peers;

/// <summary>Which path an agent chooses, and which connections follow it.</summary>
public sealed class PathChoiceTests : IAsyncLifetime
{
    private static readonly Way s_direct = Way.To("z:1");

    private readonly FakeTimeProvider _time = new();
    private readonly RouteTable _routes;
    private readonly Route _route;

    public PathChoiceTests()
    {
        _routes = new(new(new(AgentId.Parse("a"), null!, null), new(), () => default, NullLogger.Instance, _time));
        _route = _routes.To("z");
    }

    private string Forwarders => string.Concat(_routes.Offers.WaysTo(_route).Select(one => one.Way.Next));

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public ValueTask DisposeAsync() => _routes.DisposeAsync();

    [Fact]
    public void Forwarders_are_ordered_by_the_whole_latency_and_one_that_fails_again_is_avoided_longer()
    {
        Offer("b", nearMillis: 1, farMillis: 90);
        Offer("c", nearMillis: 30, farMillis: 20);
        Offer("d", nearMillis: 1, farMillis: 1, isLossy: true);
        Assert.Equal("cbd", Forwarders);

        foreach (int seconds in new[] { 30, 60, 120 })
        {
            _route.Blame(Way.Through("c"));
            _time.Advance(TimeSpan.FromSeconds(seconds - 1));
            Assert.Equal("bdc", Forwarders);
            _time.Advance(TimeSpan.FromSeconds(1));
            Assert.Equal("cbd", Forwarders);
        }
    }

    [Fact]
    public void A_path_is_not_offered_to_a_member_on_it_and_a_direct_one_needs_no_offers()
    {
        PathInUse detour = Use(Way.Through("b"));

        Assert.Empty(_routes.Offers.For(AgentId.Parse("b"), ["z"]));
        Assert.Equal(["b"], Assert.Single(_routes.Offers.For(AgentId.Parse("c"), ["z", "y"])).Via);
        Assert.Equal(["z"], _routes.Offers.Wanted);
        _routes.End(_route, detour);
        Use(s_direct);
        Assert.Empty(_routes.Offers.Wanted);
    }

    [Theory]
    [InlineData("", "", true, true)]
    [InlineData("", "b", false, false)]
    [InlineData("b", "b", true, true)]
    [InlineData("b", "c", false, false)]
    [InlineData("b", "", true, false)]
    public void Connections_follow_the_link(string before, string after, bool keepsCalls, bool keepsData)
    {
        static Way WayOf(string forwarder) => forwarder.Length == 0 ? s_direct : Way.Through(forwarder);
        using MemoryStream calls = new();
        using MemoryStream data = new();
        Use(WayOf(before));
        Over(WayOf(before), calls).Attach(_route, Traffic.Calls);
        Over(WayOf(before), data).Attach(_route, Traffic.Data);

        Use(WayOf(after));

        Assert.Equal((keepsCalls, keepsData), (calls.CanRead, data.CanRead));
    }

    [Fact]
    public async Task A_silent_way_costs_only_its_head_start()
    {
        List<Way> tried = [];
        Task<PathStream> race = new PathRace(_routes, _route, () => [s_direct, Way.Reversed], (way, token) =>
        {
            tried.Add(way);
            return way == s_direct
                ? new TaskCompletionSource<PathStream>().Task.WaitAsync(token) : Task.FromResult(Over(way));
        }).RunAsync(Traffic.Data, default);
        Assert.Equal([s_direct], tried);

        _time.Advance(TimeSpan.FromMilliseconds(300));

        Assert.Equal(Way.Reversed, (await race).Way);
    }

    [Fact]
    public async Task The_seed_that_answers_is_asked_first()
    {
        Task<IReadOnlyList<string>> ordering = SeedOrder.AnsweringFirstAsync(
            ["a", "b", "c"],
            (seed, token) => seed == "c" ? Task.CompletedTask : new TaskCompletionSource().Task.WaitAsync(token),
            NullLogger.Instance,
            _time,
            default);

        _time.Advance(TimeSpan.FromMilliseconds(500));

        Assert.Equal(["c", "a", "b"], await ordering);
    }

    private static PathStream Over(Way way, Stream? inner = null) =>
        new(inner ?? Stream.Null, way) { Via = way.IsRelayed ? [way.Next] : [] };

    private PathInUse Use(Way way, string target = "z")
    {
        PathInUse path = new(Over(way), takesForwarded: true, () => { });
        _routes.Use(_routes.To(target), path);
        return path;
    }

    private void Offer(string neighbour, int nearMillis, uint farMillis, bool isLossy = false)
    {
        PathInUse path = Use(Way.Reversed, neighbour);
        path.Health = new(TimeSpan.FromMilliseconds(nearMillis), IsLossy: isLossy);
        _routes.Offers.Take(path, [new() { Target = "z", Micros = 1000 * farMillis }]);
    }
}
