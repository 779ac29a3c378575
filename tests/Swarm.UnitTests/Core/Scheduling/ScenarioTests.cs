using Swarm.Simulation.Scenarios;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>The simulator's scheduling scenarios: idle capacity, reservations, fair share and limits.</summary>
[Trait("Tier", "Full")]
public sealed class ScenarioTests
{
    public static TheoryData<string> Names => [.. ScenarioRun.Names];

    [Theory]
    [MemberData(nameof(Names))]
    public void A_scenario_meets_its_expectations(string name) =>
        Assert.Null(Record.Exception(() => ScenarioRun.Run(name, 1)));
}
