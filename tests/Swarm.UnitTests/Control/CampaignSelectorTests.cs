using Swarm.Agent.Control;
using Swarm.Core.Queries;
using Swarm.Model;
using Swarm.UnitTests.Core;
using Xunit;

namespace Swarm.UnitTests.Control;

public sealed class CampaignSelectorTests
{
    private readonly SoloSwarm _swarm = new();

    [Fact]
    public void Who_mistypes_a_name_is_told_the_one_that_was_meant()
    {
        CampaignGraph graph = _swarm.Submit(new ActivitySpec { Name = "calibrate", Plugin = "noop" });
        CoreQueries reading = _swarm.Core.Queries;
        CampaignQueries campaign = reading.Find(graph.Id)!;

        string WordsOf(Action find) => Assert.Throws<SwarmException>(find).Message;

        Assert.Contains(
            "'calibrat'; did you mean 'calibrate'?", WordsOf(() => CampaignSelector.Activity(campaign, "calibrat")));
        Assert.Contains(
            "'campain'; did you mean 'campaign'?", WordsOf(() => CampaignSelector.Campaign(reading, "campain")));
        Assert.DoesNotContain("did you mean", WordsOf(() => CampaignSelector.Activity(campaign, "report")));
    }
}
