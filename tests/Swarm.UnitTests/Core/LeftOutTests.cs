using Swarm.Core.Messages;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class LeftOutTests
{
    [Fact]
    public void Jobs_of_an_agent_that_a_view_left_out_go_on_until_the_log_says_who_runs_them()
    {
        SoloSwarm swarm = new();
        swarm.Submit(new ActivitySpec { Name = "long", Plugin = "noop" });
        RunOrder run = Assert.Single(swarm.Runs);
        swarm.LeaveOut();

        Assert.Equal(
            new Effect.Cancel(run.Activity, run.Attempt, "this agent was removed from the view") { LeavesJobs = true },
            Assert.Single(swarm.Canceled));
    }
}
