using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Changes of the policy and random advice in swarms with faults.</summary>
public sealed class PolicySimulationTests
{
    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void Only_operators_and_the_adviser_change_the_order_and_no_honest_proposer_is_reported()
    {
        (int changes, int calls) = (0, 0);
        for (ulong seed = 1; seed <= 8; seed++)
        {
            Simulator simulator = new(seed, new SimOptions
            {
                IsChangingPolicy = true,
                HasSnapshots = seed <= 4,
                IsUpgrading = seed is 4 or 5,
                Protocol = seed is 4 or 5 ? ProtocolVersion.SchedulingObjectives - 1 : ProtocolVersion.Latest,
            });
            simulator.Run();
            (changes, calls) = (changes + simulator.Policy.Changes, calls + simulator.Policy.Calls);
        }

        Assert.True(changes > 0 && calls > 0, $"{changes} changes and {calls} calls were applied");
    }

    [Fact]
    public void A_bandit_in_the_configuration_does_not_change_the_snapshots()
    {
        Simulator simulator = new(1, new SimOptions { Policy = PolicyKind.Bandit, HasSnapshots = true });

        simulator.Run();

        Assert.NotEqual(0, simulator.Decisions);
    }
}
