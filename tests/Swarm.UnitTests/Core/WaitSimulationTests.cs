using Swarm.Simulation;
using Swarm.Simulation.Losses;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class WaitSimulationTests
{
    [Fact]
    public void Activities_outlast_a_server_outage_with_few_tries() => Assert.Null(WaitCommand.FindProblem());

    [Fact]
    [Trait("Tier", "Full")]
    public void Waits_hold_under_random_faults_and_through_snapshots()
    {
        int waits = 0;
        for (ulong seed = 1; seed <= 12; seed++)
        {
            Simulator simulator = new(seed, new SimOptions
            {
                HasSnapshots = true,
                IsResuming = seed % 4 == 1,
                IsDynamic = seed % 4 == 2,
                HasSurvivors = seed % 4 == 3,
            });
            WaitCommand.AddOutage(simulator, (long)seed * 300_000, 15_000_000);
            simulator.World.Runs.Witness += (_, _, outcome) => waits += outcome?.Outage is null ? 0 : 1;
            simulator.Run();
        }

        Assert.InRange(waits, 30, int.MaxValue);
    }
}
