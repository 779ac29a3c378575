using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class RemovalFromViewTests
{
    [Fact]
    public void After_a_removal_a_run_goes_on_until_its_activity_changes()
    {
        SoloSwarm swarm = new();
        swarm.Submit(new ActivitySpec { Name = "long", Plugin = "noop" });
        RunOrder run = Assert.Single(swarm.Runs);
        swarm.RemoveFromView();
        Assert.Empty(swarm.Canceled);

        swarm.Append(new LogEntry.CampaignCanceled(run.Activity.Campaign, ""), AgentId.Parse("other"));
        swarm.Pass(100_000);

        Assert.Equal(
            new Effect.Cancel(run.Activity, run.Attempt, "this agent was removed from the view") { LeavesJobs = true },
            Assert.Single(swarm.Canceled));
    }

    [Fact]
    public void A_restart_releases_what_has_not_started_and_keeps_the_rest()
    {
        SoloSwarm swarm = new();
        ActivitySpec job = new() { Name = "one", Plugin = "noop", Checkpoint = new CheckpointPolicy(["state"]) };
        CampaignGraph graph = swarm.Submit(job, job with { Name = "two" });
        RunOrder run = Assert.Single(swarm.Runs);
        swarm.Assign(new ActivityId(graph.Id, 1 - run.Activity.Index));
        swarm.Order(OperatorCommand.Restart);
        swarm.Pass(1_000_000);

        Assert.True(swarm.Core.HasLeft);
        Assert.Equal((1, 0), (swarm.Core.Queries.Running, swarm.Core.Queries.Queued));
        Assert.Contains(swarm.Log, entry => entry.Event is LogEntry.Leaving { IsRestart: true });
    }
}
