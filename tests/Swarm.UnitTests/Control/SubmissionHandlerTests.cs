using Swarm.Agent.Control.Campaigns;
using Swarm.Core.Authorisation;
using Swarm.Model;
using Swarm.UnitTests.Core;
using Xunit;

namespace Swarm.UnitTests.Control;

/// <summary>Checks that run before a campaign is appended to the log.</summary>
public sealed class SubmissionHandlerTests
{
    [Theory]
    [InlineData("solo://file", null)]
    [InlineData("SOLO://file", "no agent in the swarm matches 'SOLO'; names are case-sensitive: did you mean 'solo'?")]
    [InlineData("sloo://file", "no agent in the swarm matches 'sloo'; did you mean 'solo'?")]
    [InlineData("elsewhere://file", "no agent in the swarm matches 'elsewhere'")]
    public void An_input_on_an_unknown_agent_is_refused_with_a_suggestion(
        string reference, string? problem)
    {
        CoreDriver agent = new(seed: 1);
        ActivityOutcome done = new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);
        _ = agent.Read(SoloLog.Of(1, done).Entries);
        ActivitySpec spec = new()
        {
            Name = "use",
            Plugin = "noop",
            Inputs = [ActivityInput.Of(DataRef.Parse(reference))],
        };
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("c"), "campaign", [spec], []);

        string[] problems = [.. Unplaceable.In(graph, CampaignOwner.Local, agent.Core.Queries)];

        Assert.Equal(
            problem is null ? [] : [$"'use': it reads '{reference}', but {problem}"],
            problems);
    }
}
