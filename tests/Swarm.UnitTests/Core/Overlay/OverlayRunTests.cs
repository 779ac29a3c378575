using Swarm.Simulation.Overlays;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>Whole swarms at 17 sites agree on rings and use them, in virtual time.</summary>
public sealed class OverlayRunTests
{
    private const long SoonMicros = 2_000_000;

    [Theory]
    [InlineData(20, 0)]
    [InlineData(20, 2)]
    [InlineData(60, 2)]
    [Trait("Tier", "Full")]
    public void All_use_the_same_good_rings_soon(int agents, int dead)
    {
        OverlayFigures figures = new OverlayRun(1, agents) { DeadProposers = dead }.Run();

        Assert.InRange(figures.AgreedMicros, 1, (2 * figures.DiameterMicros) + SoonMicros);
        Assert.InRange(figures.DiameterMicros, figures.BoundMicros, figures.BoundMicros * 11 / 10);
        Assert.Empty(figures.Accusations);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void Gossip_takes_little_longer_than_the_rings_predict()
    {
        OverlayFigures figures = new OverlayRun(2, 40).Run();

        Assert.All(figures.Broadcasts, news => Assert.InRange(
            news.TookMicros, news.FarthestMicros * 9 / 10, (news.FarthestMicros * 115 / 100) + 2_000));

        // Two heartbeats a second to ten observers, and as many replies. Latency probes add a tenth.
        Assert.InRange(figures.BytesPerSecond, 1, 4_000);
    }

    [Theory]
    [InlineData("missing", "18 nodes, not 19")]
    [InlineData("doubled", "twice")]
    [InlineData("foreign", "does not exist")]
    [InlineData("absurd", "below the lower bound")]
    [InlineData("praised", "is measured")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void A_Byzantine_proposer_is_refused_and_identified(string falsification, string reason)
    {
        OverlayFigures figures = new OverlayRun(1, 19) { RingDefect = falsification }.Run();

        Assert.Contains(figures.Accusations, accusation => accusation.Why.Contains(reason));
        Assert.Single(figures.Accusations.Select(accusation => accusation.Member).Distinct());
        Assert.InRange(figures.DiameterMicros, figures.BoundMicros, figures.BoundMicros * 11 / 10);
    }

    [Fact]
    public void After_failures_the_rings_are_repaired_and_then_improved()
    {
        OverlayFigures figures = new OverlayRun(1, 40) { Deaths = 4 }.Run();

        Assert.InRange(figures.InitialMicros, figures.TrueMicros * 9 / 10, figures.TrueMicros * 13 / 10);
        Assert.InRange(figures.DiameterMicros, figures.BoundMicros, figures.BoundMicros * 11 / 10);
    }

    [Fact]
    public void After_joins_the_rings_are_extended_and_then_improved()
    {
        OverlayFigures figures = new OverlayRun(1, 40) { Joins = 4 }.Run();

        Assert.InRange(figures.InitialMicros, figures.TrueMicros * 9 / 10, figures.TrueMicros * 15 / 10);
        Assert.InRange(figures.DiameterMicros, figures.BoundMicros, figures.BoundMicros * 11 / 10);
    }

    [Fact]
    [Trait("Tier", "Full")]
    public void A_member_with_false_latencies_is_identified_and_does_no_harm()
    {
        OverlayFigures figures = new OverlayRun(1, 20) { ByzantineAgent = 7 }.Run();

        Assert.NotEmpty(figures.Accusations);
        Assert.All(figures.Accusations, accusation => Assert.Equal("agent-7", accusation.Member));
        Assert.InRange(figures.DiameterMicros, figures.BoundMicros, figures.BoundMicros * 11 / 10);
    }
}
