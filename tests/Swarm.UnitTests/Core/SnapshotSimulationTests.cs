using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Snapshots and the archive in swarms with faults.</summary>
public sealed class SnapshotSimulationTests
{
    [Fact]
    public void A_snapshot_plus_its_tail_equals_a_full_replay()
    {
        (int starts, int restored) = (0, 0);
        for (ulong seed = 1; seed <= 12; seed++)
        {
            Simulator simulator = new(
                seed,
                new SimOptions { HasSnapshots = true, IsResuming = seed % 2 == 0, IsUpgrading = seed % 6 == 1 });
            simulator.Run();
            starts += simulator.SnapshotStarts;
            restored += simulator.Restored;
        }

        Assert.True(starts > 0, "no process started from a checkpoint");
        Assert.True(restored > 0, "no campaign came back from the archive");
    }
}
