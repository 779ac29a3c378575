using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;
using Swarm.Overlay.Search;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

public sealed class RingProposalTests
{
    private static readonly LatencyMatrix s_latencies = Matrices.Sites(20, 1);
    private static readonly int s_bound = LatencyBound.Of(s_latencies, 4);
    private static readonly RingSet s_rings = RingMixBuilder.Draw(s_latencies, 2, 1, new Rng(1));
    private static readonly int s_diameter = s_rings.ToGraph(s_latencies).Diameter().Latency;

    [Fact]
    public void Honest_rings_are_valid() => Assert.Null(Honest().Validate(7, 2, s_latencies, s_bound));

    [Fact]
    public void Small_measurement_differences_are_tolerated()
    {
        LatencyMatrix other = new(20, (a, b) => s_latencies[a, b] * 11 / 10);

        Assert.Null(Honest().Validate(7, 2, other, LatencyBound.Of(other, 4)));
    }

    [Theory]
    [InlineData("view", "the current view is 7")]
    [InlineData("fewer", "1 rings instead of 2")]
    [InlineData("doubled", "twice")]
    [InlineData("missing", "19 nodes, not 20")]
    [InlineData("foreign", "node 20, which does not exist")]
    [InlineData("unmeasured", "links are missing")]
    [InlineData("invented", "links differ from the measured")]
    [InlineData("impossible", "below the lower bound")]
    [InlineData("better", "is measured")]
    [InlineData("worse", "is measured")]
    public void A_falsified_proposal_is_refused_with_the_reason(string falsification, string reason)
    {
        RingProposal honest = Honest();
        int[] first = [.. honest.Rings[0]];
        RingProposal falsified = falsification switch
        {
            "view" => honest with { Epoch = 8 },
            "fewer" => honest with { Rings = [first] },
            "doubled" => honest with { Rings = [[first[1], .. first[1..]], honest.Rings[1]] },
            "missing" => honest with { Rings = [honest.Rings[0], first[1..]] },
            "foreign" => honest with { Rings = [[20, .. first[1..]], honest.Rings[1]] },
            "unmeasured" => honest with { Latencies = [] },
            "invented" => honest with { Latencies = [.. Enumerable.Repeat(Enumerable.Repeat(1, 20).ToArray(), 2)] },
            "impossible" => honest with { Diameter = 1 },
            "better" => honest with { Diameter = s_bound * 78 / 100 },
            _ => honest with { Diameter = s_diameter * 2 },
        };

        Assert.Contains(reason, falsified.Validate(7, 2, s_latencies, s_bound));
    }

    private static RingProposal Honest() => RingProposal.Of(7, s_rings, s_latencies, s_bound);
}
