using Swarm.Agent.Control.Campaigns;
using Swarm.Core.Queries;
using Swarm.Model;
using Swarm.UnitTests.Core;
using Xunit;

namespace Swarm.UnitTests.Control;

public sealed class CampaignSelectorTests
{
    private readonly SoloSwarm _swarm = new();

    [Fact]
    public void A_mistyped_name_gets_a_suggestion()
    {
        CampaignGraph graph = _swarm.Submit(new ActivitySpec { Name = "calibrate", Plugin = "noop" });
        CoreQueries queries = _swarm.Core.Queries;
        CampaignQueries campaign = queries.Find(graph.Id)!;

        string MessageOf(Action find) => Assert.Throws<SwarmException>(find).Message;

        Assert.Contains(
            "'calibrat'; did you mean 'calibrate'?", MessageOf(() => CampaignSelector.Activity(campaign, "calibrat")));
        Assert.Contains(
            "'campain'; did you mean 'campaign'?", MessageOf(() => CampaignSelector.Campaign(queries, "campain")));
        Assert.DoesNotContain("did you mean", MessageOf(() => CampaignSelector.Activity(campaign, "report")));
    }
}
