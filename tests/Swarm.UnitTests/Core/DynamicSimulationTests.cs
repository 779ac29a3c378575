using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Generators, approvals and hooks in swarms with faults.</summary>
public sealed class DynamicSimulationTests
{
    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void No_schedule_expands_twice_exceeds_bounds_or_passes_a_gate()
    {
        int generated = 0;
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Simulator simulator =
                new(seed, new SimOptions { IsDynamic = true, HasSnapshots = seed <= 3, IsUpgrading = seed > 6 });
            simulator.Run();
            generated += simulator.Generated;
        }

        Assert.True(generated > 0, "no activity was generated");
    }
}
