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
    public void All_use_the_same_good_rings_soon(int agents, int dead)
    {
        OverlayFigures figures = new OverlayRun(1, agents) { DeadProposers = dead }.Run();

        Assert.InRange(figures.AgreedMicros, 1, (2 * figures.DiameterMicros) + SoonMicros);
        Assert.InRange(figures.DiameterMicros, figures.BoundMicros, figures.BoundMicros * 11 / 10);
        Assert.Empty(figures.Doubts);
    }

    [Fact]
    public void News_takes_little_longer_than_the_rings_say()
    {
        OverlayFigures figures = new OverlayRun(2, 40).Run();

        Assert.All(figures.News, news => Assert.InRange(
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
    public void A_proposer_that_lies_is_refused_and_named(string lie, string reason)
    {
        OverlayFigures figures = new OverlayRun(1, 19) { Spoils = lie }.Run();

        Assert.Contains(figures.Doubts, doubt => doubt.Why.Contains(reason));
        Assert.Single(figures.Doubts.Select(doubt => doubt.Member).Distinct());
        Assert.InRange(figures.DiameterMicros, figures.BoundMicros, figures.BoundMicros * 11 / 10);
    }

    [Fact]
    public void When_some_die_the_others_keep_rings_and_find_better_ones()
    {
        OverlayFigures figures = new OverlayRun(1, 40) { Deaths = 4 }.Run();

        Assert.InRange(figures.AtOnceMicros, figures.TrueMicros * 9 / 10, figures.TrueMicros * 13 / 10);
        Assert.InRange(figures.DiameterMicros, figures.BoundMicros, figures.BoundMicros * 11 / 10);
    }

    [Fact]
    public void When_some_come_the_rings_take_them_in_and_better_ones_are_found()
    {
        OverlayFigures figures = new OverlayRun(1, 40) { Joins = 4 }.Run();

        Assert.InRange(figures.AtOnceMicros, figures.TrueMicros * 9 / 10, figures.TrueMicros * 15 / 10);
        Assert.InRange(figures.DiameterMicros, figures.BoundMicros, figures.BoundMicros * 11 / 10);
    }

    [Fact]
    public void Who_lies_about_its_latencies_is_named_and_harms_nobody()
    {
        OverlayFigures figures = new OverlayRun(1, 20) { Liar = 7 }.Run();

        Assert.NotEmpty(figures.Doubts);
        Assert.All(figures.Doubts, doubt => Assert.Equal("agent-7", doubt.Member));
        Assert.InRange(figures.DiameterMicros, figures.BoundMicros, figures.BoundMicros * 11 / 10);
    }
}
