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
    [InlineData("tape://file", "no agent in the swarm matches 'tape'; if tape:// is external storage, add its "
        + "commands to an agent's movers.commands")]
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

    [Theory]
    [InlineData("slurm", "shell", true)]
    [InlineData("slurm", "transfer", false)]
    [InlineData("python", "shell", false)]
    public void A_program_that_a_login_node_cannot_run_is_told_to_become_a_batch_job(
        string offered, string needed, bool isTold)
    {
        ActivitySpec spec = new() { Name = "step", Plugin = needed, Arguments = ["true"] };
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse("c"), "campaign", [spec], []);

        string problem = Assert.Single(Unplaceable.In(graph, CampaignOwner.Local, SoloLog.SwarmWith(offered)));

        Assert.Contains($"add '{needed}' or 'built-in'", problem);
        Assert.Equal(isTold, problem.Contains($"a batch job with .By(\"{offered}\")", StringComparison.Ordinal));
    }
}
