using Swarm.Simulation.Scheduling;

namespace Swarm.Benchmarks.Policies;

/// <summary>Measures the share of work attracted by a quarter of the agents that fail every run at once.</summary>
internal static class FailingShare
{
    private const int Seeds = 5;
    private const int Nth = 4;

    internal static async Task MeasureAsync(BenchmarkReport figures)
    {
        Fleet control = Fleet.Equal(12, 4);
        Fleet failing = control.WithFailing(Nth);
        List<double> captured = [];
        List<double> evenness = [];
        for (ulong seed = 1; seed <= Seeds; seed++)
        {
            StudyCase good = new("bag", 600, new WorkflowLoad(10, 1e6), control);
            StudyCase bad = good with { Fleet = failing };
            FleetResult before = good.BySwarm(await good.WorkAsync(seed), knowsLinks: false, seed);
            FleetResult after = bad.BySwarm(await bad.WorkAsync(seed), knowsLinks: false, seed);
            captured.Add(Share(after, failing) * Nth);
            evenness.Add(Jain(after, failing) / Jain(before, failing));
        }

        figures.Add("policies.failing.captured", BenchmarkReport.Median(captured), "times their fair share");
        figures.Add("policies.failing.jain_over_control", BenchmarkReport.Median(evenness), "times");
    }

    private static double Share(FleetResult result, Fleet fleet) =>
        result.Attempts.Where((_, i) => fleet.Agents[i].FailsFast).Sum() / (double)result.Attempts.Sum();

    private static double Jain(FleetResult result, Fleet fleet) =>
        FleetResult.Jain(result.BusySeconds.Where((_, i) => !fleet.Agents[i].FailsFast));
}
