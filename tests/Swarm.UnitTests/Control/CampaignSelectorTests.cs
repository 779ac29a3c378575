using Swarm.Agent.Control.Campaigns;
using Swarm.Core.Authorisation;
using Swarm.Core.Queries;
using Swarm.Model;
using Swarm.UnitTests.Core;
using Xunit;

namespace Swarm.UnitTests.Control;

public sealed class CampaignSelectorTests
{
    private readonly SoloSwarm _swarm = new();

    [Fact]
    public void A_selector_is_refused_as_a_new_id_with_the_id_that_it_stands_for()
    {
        const string Generated = "01a2d5d997a97b79b8f6b1773cd903e0";
        Array.ForEach(["2027010210", Generated], id => _swarm.Submit(CampaignOwner.Local, id));
        string? RefusalOf(string id) => Record.Exception(
            () => CampaignSelector.RequireNewId(_swarm.Core.Queries, CampaignId.Parse(id), CampaignOwner.Local))
            ?.Message;

        Assert.All(["last", Generated[..12]], id => Assert.EndsWith($"whole id, {Generated}", RefusalOf(id)));
        Assert.All(["20270102", "01", Generated], id => Assert.Null(RefusalOf(id)));
    }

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
        Assert.Contains(
            "a restore or recovery has lost it",
            MessageOf(() => CampaignSelector.Campaign(queries, "01a2d5d997a97b79b8f6b1773cd903e0")));
    }
}
