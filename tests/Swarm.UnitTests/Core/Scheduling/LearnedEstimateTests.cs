using Swarm.Core.Local.DataLocation;
using Swarm.Core.Messages;
using Swarm.Core.State.History;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Estimates learned from runs, transfers and failures.</summary>
public sealed class LearnedEstimateTests
{
    private static readonly AgentId s_here = AgentId.Parse("here");
    private static readonly AgentId s_there = AgentId.Parse("there");

    [Fact]
    public void Observed_run_times_correct_the_declared_estimates()
    {
        CampaignGraph graph = SchedulingFixtures.Bag(7);
        RunHistory history = new(1_000_000, 5_000);
        Assert.Equal(3_000_000, history.ExpectedMicros(graph, 2, 1000));
        Assert.Equal(5_000, history.OutputBytes(graph, 2));
        for (int i = 0; i < 50; i++)
        {
            history.Add(graph, 0, 2_000_000, 100);
        }

        Assert.Equal(6_000_000, history.ExpectedMicros(graph, 2, 1000));
        Assert.Equal(3_000_000, history.ExpectedMicros(graph, 2, 2000));
        Assert.Equal(100, history.OutputBytes(graph, 2));
    }

    [Fact]
    public void Extreme_durations_and_sizes_do_not_overflow()
    {
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse("c"),
            "long",
            [new ActivitySpec { Name = "a", Plugin = "noop", ExpectedTime = TimeSpan.FromDays(300 * 365) }],
            []);
        RunHistory history = new(1, 1);
        LinkTable links = new(1);

        Assert.True(history.ExpectedMicros(graph, 0, 1) > 0);
        history.Add(graph, 0, long.MaxValue / 2_000, 0);
        Assert.True(history.ExpectedMicros(graph, 0, 1) > 0);
        Assert.True(Enumerable.Repeat(links.MicrosFor(s_there, long.MaxValue), 1_000).Sum() > 0);
    }

    [Fact]
    public void The_fastest_outgoing_transfer_sets_the_upload_rate()
    {
        LinkTable links = new(1_000_000);
        Assert.Equal(0, links.MicrosFromHere(5_000_000));
        links.Add(new AgentInput.TransferMeasured(s_here, 10_000_000, 1_000_000), s_here);
        links.Add(new AgentInput.TransferMeasured(s_here, 10_000_000, 10_000_000), s_here);
        links.Add(new AgentInput.TransferMeasured(s_there, 1_000_000, 2_000_000), s_here);

        Assert.InRange(links.MicrosFromHere(10_000_000), 1_000_000, 1_200_000);
        Assert.Equal(2_000_000, links.MicrosFor(s_there, 1_000_000));
        Assert.Equal(2_000_000, links.MicrosAtWorst(1_000_000));
    }

    [Fact]
    public void Consecutive_failures_double_the_backoff_and_a_success_resets_it()
    {
        CampaignId campaign = CampaignId.Parse("c");
        FailureBackoff backoff = new();
        backoff.Add(s_there, campaign, false, 0);
        Assert.Equal(0, backoff.RemainingMicros(s_there, campaign, 0));
        backoff.Add(s_there, campaign, false, 0);
        long first = backoff.RemainingMicros(s_there, campaign, 0);
        backoff.Add(s_there, campaign, false, 0);
        Assert.Equal(2 * first, backoff.RemainingMicros(s_there, campaign, 0));
        Assert.Equal(0, backoff.RemainingMicros(s_here, campaign, 0));
        backoff.Add(s_there, campaign, true, 0);
        Assert.Equal(0, backoff.RemainingMicros(s_there, campaign, 0));
    }
}
