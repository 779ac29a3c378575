using Swarm.Simulation;
using Swarm.Simulation.Membership;
using Xunit;

namespace Swarm.UnitTests.Core.Membership;

/// <summary>Simulated reroutes, and membership on the rings.</summary>
[Trait("Tier", "Full")]
public sealed class NetworkCaseTests
{
    public static TheoryData<string> Names => [.. NetworkCommand.Cases.Keys];

    [Theory]
    [MemberData(nameof(Names))]
    public void The_case_holds(string name) => NetworkCommand.Cases[name](1);

    [Fact]
    public void Campaigns_end_while_links_break_beside_other_faults()
    {
        for (ulong seed = 1; seed <= 10; seed++)
        {
            new Simulator(seed, new SimOptions { BreaksLinks = true }).Run();
        }
    }
}
