namespace Swarm.Benchmarks.Activities;

/// <summary>One timed trial: the number of activities, wall time and CPU time.</summary>
internal readonly record struct Trial(int Count, double Seconds, double CpuSeconds)
{
    internal double Rate => Count / Seconds;

    internal double CpuMicros => CpuSeconds * 1e6 / Count;
}

/// <summary>
/// Compares two systems in interleaved trials (A B A B A). On a shared machine only the ratio is meaningful, and only
/// if A was steady.
/// </summary>
internal static class Trials
{
    private const double MaxSpread = 1.5;

    /// <summary>Runs the trials and records both rates and their ratio.</summary>
    internal static async Task CompareAsync(
        (string Name, Func<Task<Trial>> Run) reference, (string Name, Func<Task<Trial>> Run) ours,
        BenchmarkReport figures)
    {
        List<Trial> a = [await reference.Run()];
        List<Trial> b = [];
        for (int i = 0; i < 2; i++)
        {
            b.Add(await ours.Run());
            a.Add(await reference.Run());
        }

        double spread = a.Max(trial => trial.Rate) / a.Min(trial => trial.Rate);
        double rate = BenchmarkReport.Median([.. a.Select(trial => trial.Rate)]);
        double own = BenchmarkReport.Median([.. b.Select(trial => trial.Rate)]);
        figures.Add($"{reference.Name}.rate", rate, "activities/s");
        figures.Add($"{reference.Name}.cpu_us", BenchmarkReport.Median([.. a.Select(trial => trial.CpuMicros)]),
            "us CPU per activity");
        figures.Add($"{reference.Name}.spread", spread, "fastest to slowest trial");
        figures.Add($"{ours.Name}.rate", own, "activities/s");
        figures.Add($"{ours.Name}.cpu_us", BenchmarkReport.Median([.. b.Select(trial => trial.CpuMicros)]),
            "us CPU per activity");
        if (spread > MaxSpread)
        {
            figures.WriteLine($"  {ours.Name}: no ratio, {reference.Name} was not steady");
        }
        else
        {
            figures.Add($"{ours.Name}.ratio", own / rate, $"times {reference.Name}");
        }
    }
}
