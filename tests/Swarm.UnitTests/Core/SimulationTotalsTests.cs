using Swarm.Simulation;
using Swarm.Simulation.Runs;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>A long simulation can be resumed from its saved totals.</summary>
public sealed class SimulationTotalsTests
{
    [Fact]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public void Two_slices_equal_one_run()
    {
        string path = Path.Combine(Directory.CreateTempSubdirectory("swarm").FullName, "sums.json");
        SimulationTotals whole = SimulationTotals.Load(null, 1);
        Run(whole, 7);

        SimulationTotals first = SimulationTotals.Load(path, 1);
        Run(first, 4);
        first.Save(path);
        SimulationTotals second = SimulationTotals.Load(path, 1);
        Run(second, 7);

        Assert.Equal(
            (whole.Next, whole.Steps, whole.Messages, whole.Decisions, whole.Entries),
            (second.Next, second.Steps, second.Messages, second.Decisions, second.Entries));
        Assert.Equal(whole.FaultKinds, second.FaultKinds);
        Assert.Empty(second.Failures);
    }

    [Fact]
    public void A_file_with_other_seeds_is_refused()
    {
        string path = Path.Combine(Directory.CreateTempSubdirectory("swarm").FullName, "sums.json");
        SimulationTotals.Load(path, 5).Save(path);

        Assert.Throws<ArgumentException>(() => SimulationTotals.Load(path, 6));
    }

    private static void Run(SimulationTotals totals, ulong end) =>
        new SeedRunner(new SimOptions(), totals, _ => { }).Run(end, TimeSpan.MaxValue, 2, stopsAtFailure: false);
}
