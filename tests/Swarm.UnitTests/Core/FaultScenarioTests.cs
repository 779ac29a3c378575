using Swarm.Simulation;
using Swarm.Simulation.Faults;
using Swarm.Simulation.FaultScenarios;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Runs one seed of each small-swarm scenario: no work is lost and every equivocator is identified.</summary>
[Trait("Tier", "Full")]
public sealed class FaultScenarioTests
{
    private const int Small = 10;

    public static TheoryData<string> Names => [.. FaultScenarioList.All
        .Where(one => one.FaultScenario.Agents <= Small && one.FaultScenario.LastsMicros <= FaultScenario.SettledMicros)
        .Select(one => one.FaultScenario.Name)];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_small_swarm_survives(string name) => AssertSurvives(name, 1);

    // Regression: a proposer of empty batches blocked all work indefinitely.
    [Fact]
    public void Work_proceeds_despite_a_proposer_of_empty_batches() => AssertSurvives("byzantine_4.alltoall", 29);

    // Regression: in a full mesh, heartbeats sent only to other agents counted as lost, so every agent assumed inbound
    // loss.
    [Fact]
    public void Shrinking_to_a_full_mesh_removes_no_live_member() =>
        AssertSurvives("killed_15_of_30", 32);

    // Regression: an observer that kept raising and withdrawing suspicions blocked the removal of failed members.
    [Fact]
    public void A_flapping_observer_cannot_block_the_removal_of_failed_members()
    {
        FaultScenario scenario = new("blamed", 20, 40, (_, _) =>
            [new ByzantineFaults.Flicker(9_000_000, FaultScenario.Forever, 1),
                new AgentFaults.Death(11_000_000, 0, 2)]);
        Simulator run = new(1, scenario.OptionsFor(1));
        run.Run();

        run.Rest(10_000_000);

        Assert.Equal(1, run.Cuts);
    }

    // Regression: an agent that offered the same capacity to two buckets was overcommitted.
    [Fact]
    public void No_activity_waits_while_there_is_enough_capacity()
    {
        FaultScenario scenario =
            FaultScenarioList.All.Single(one => one.FaultScenario.Name == "agents_110.alltoall").FaultScenario;
        Simulator run = new(1, scenario.OptionsFor(1));

        run.Run();

        Assert.InRange(run.ElapsedMicros - scenario.Bag.AtMicros, scenario.Bag.Millis * 1000, 700_000);
    }

    private static void AssertSurvives(string name, ulong seed)
    {
        FaultScenario scenario = FaultScenarioList.All.Single(one => one.FaultScenario.Name == name).FaultScenario;
        FaultScenarioTotals sums = new();

        sums.Run(scenario, seed);

        Assert.Empty(sums.Violations);
        Assert.Equal((1, 0), (sums.Complete, sums.Lost));
        Assert.Equal(sums.Equivocators, sums.Identified);
    }
}
