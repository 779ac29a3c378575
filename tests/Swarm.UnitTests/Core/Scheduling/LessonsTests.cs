using Swarm.Core.Local.DataLocation;
using Swarm.Core.Messages;
using Swarm.Core.State.History;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Estimates learned from runs, transfers and failures.</summary>
public sealed class LessonsTests
{
    private static readonly AgentId s_here = AgentId.Parse("here");
    private static readonly AgentId s_there = AgentId.Parse("there");

    [Fact]
    public void Runs_that_take_longer_than_their_authors_said_correct_what_is_expected_of_others()
    {
        CampaignGraph graph = Bench.Bag(7);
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
    public void However_long_something_is_said_to_take_and_however_much_to_weigh_it_stays_a_number()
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
    public void The_best_of_the_transfers_from_here_tells_how_fast_data_leaves()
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
    public void Failures_in_a_row_are_held_against_an_agent_for_ever_longer_and_a_success_ends_that()
    {
        CampaignId campaign = CampaignId.Parse("c");
        FailureBackoff conduct = new();
        conduct.Add(s_there, campaign, false, 0);
        Assert.Equal(0, conduct.RemainingMicros(s_there, campaign, 0));
        conduct.Add(s_there, campaign, false, 0);
        long first = conduct.RemainingMicros(s_there, campaign, 0);
        conduct.Add(s_there, campaign, false, 0);
        Assert.Equal(2 * first, conduct.RemainingMicros(s_there, campaign, 0));
        Assert.Equal(0, conduct.RemainingMicros(s_here, campaign, 0));
        conduct.Add(s_there, campaign, true, 0);
        Assert.Equal(0, conduct.RemainingMicros(s_there, campaign, 0));
    }
}
