using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Search;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

public sealed class RingSearchTests
{
    [Fact]
    public void The_search_never_worsens_its_start_and_reports_the_true_diameter() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Matrices.Cases(40).ToArbitrary(), one =>
        {
            Rng rng = new(one.Seed);
            RingSet start = RingMixBuilder.Draw(one.Latencies, one.Rings, 1, rng);
            int bound = LatencyBound.Of(one.Latencies, 2 * one.Rings);
            RingSearch search = new(one.Latencies, start, bound, rng);
            int before = search.Diameter;
            search.Run(200);
            return before == start.ToGraph(one.Latencies).Diameter().Latency
                && search.Diameter <= before
                && search.Diameter >= bound
                && search.Diameter == search.Best.ToGraph(one.Latencies).Diameter().Latency;
        }));

    [Fact]
    public void Two_runs_equal_one_long_run()
    {
        LatencyMatrix latencies = Matrices.Sites(60, 1);
        RingSearch whole = SearchBuilder.Begin(latencies, 3, new Rng(5));
        RingSearch halves = SearchBuilder.Begin(latencies, 3, new Rng(5));
        whole.Run(2000);
        halves.Run(700);
        halves.Run(1300);

        Assert.Equal(whole.Best.Fingerprint(), halves.Best.Fingerprint());
    }

    [Fact]
    public void A_seed_and_move_count_give_the_same_rings_on_every_machine()
    {
        RingSearch search = SearchBuilder.Begin(Matrices.Sites(80, 2), 2, new Rng(9));
        search.Run(3000);

        Assert.StartsWith("2c64208488307cec", search.Best.Fingerprint().ToString(), StringComparison.Ordinal);
    }

    [Fact]
    public void The_search_stops_at_a_reachable_bound()
    {
        LatencyMatrix latencies = Matrices.Uniform(60, 1, 10, 4);
        RingSearch search = SearchBuilder.Begin(latencies, 4, new Rng(1));
        search.Run(20_000);

        Assert.Equal(LatencyBound.Of(latencies, 8), search.Diameter);
        Assert.True(search.IsDone);
    }

    [Fact]
    public void Very_long_latencies_do_not_overflow()
    {
        const int Nodes = 60;
        Rng rng = new(3);
        LatencyMatrix latencies = new(Nodes, (_, _) =>
            (LatencyMatrix.MaxLatency(Nodes) / 2) + (int)rng.Below(LatencyMatrix.MaxLatency(Nodes) / 2));
        RingSearch search =
            new(latencies, RingMixBuilder.Draw(latencies, 1, 0, rng), LatencyBound.Of(latencies, 2), rng);
        int before = search.Diameter;
        search.Run(1000);

        Assert.InRange(search.Diameter, 1, before);
        Assert.Equal(search.Diameter, search.Best.ToGraph(latencies).Diameter().Latency);
    }
}
