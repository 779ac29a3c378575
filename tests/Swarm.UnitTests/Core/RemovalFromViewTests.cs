using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class RemovalFromViewTests
{
    [Fact]
    public void Removal_from_the_view_cancels_runs_but_leaves_their_external_jobs()
    {
        SoloSwarm swarm = new();
        swarm.Submit(new ActivitySpec { Name = "long", Plugin = "noop" });
        RunOrder run = Assert.Single(swarm.Runs);
        swarm.RemoveFromView();

        Assert.Equal(
            new Effect.Cancel(run.Activity, run.Attempt, "this agent was removed from the view") { LeavesJobs = true },
            Assert.Single(swarm.Canceled));
    }
}
