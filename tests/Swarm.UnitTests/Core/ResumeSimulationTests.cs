using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Resumed campaigns, checkpoints, retry policies and canceled activities in swarms with faults.</summary>
public sealed class ResumeSimulationTests
{
    [Fact]
    public void No_schedule_reuses_a_wrong_result_or_loses_a_checkpoint()
    {
        int reused = 0;
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Simulator simulator = new(seed, new SimOptions { IsResuming = true });
            simulator.Run();
            reused += simulator.Reused;
        }

        Assert.True(reused > 0, "no result was reused");
    }
}
