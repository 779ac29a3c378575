using Swarm.Simulation;
using Swarm.Simulation.Losses;
using Xunit;

namespace Swarm.UnitTests.Core;

public sealed class LeaseSimulationTests
{
    public static TheoryData<string> Outages => [.. LeaseCommand.Names];

    [Theory]
    [MemberData(nameof(Outages))]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void A_long_job_starts_again_only_after_its_lease_and_one_result_counts(string outage) =>
        Assert.Null(LeaseCommand.ProblemOf(outage));

    [Fact]
    public void An_assignment_may_be_void_where_its_step_lacks_a_program() =>
        Assert.Null(Record.Exception(new Simulator(6023, new SimOptions { HasLeases = true, Workers = 3 }).Run));

    [Fact]
    [Trait("Tier", "Full")]
    public void Leases_hold_under_random_faults_and_through_snapshots()
    {
        int adopted = 0;

        // Three seeds with snapshots and three without, and more only until a program has been adopted.
        for (ulong seed = 1; seed <= (adopted == 0 ? 40UL : 6UL); seed++)
        {
            Simulator simulator = new(seed, new SimOptions { HasLeases = true, HasSnapshots = seed % 2 == 0 });
            simulator.Run();
            adopted += simulator.Adopted;
        }

        Assert.InRange(adopted, 1, int.MaxValue);
    }
}
