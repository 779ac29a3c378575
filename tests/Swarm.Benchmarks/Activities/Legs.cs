namespace Swarm.Benchmarks.Activities;

/// <summary>One timed trial: the number of activities, wall time and CPU time.</summary>
internal readonly record struct Leg(int Count, double Seconds, double CpuSeconds)
{
    internal double Rate => Count / Seconds;

    internal double CpuMicros => CpuSeconds * 1e6 / Count;
}

/// <summary>
/// Compares two systems in interleaved trials (A B A B A). On a shared machine only the ratio is meaningful, and only
/// if A was steady.
/// </summary>
internal static class Legs
{
    private const double MaxSpread = 1.5;

    /// <summary>Runs the trials and records both rates and their ratio.</summary>
    internal static async Task CompareAsync(
        (string Name, Func<Task<Leg>> Run) reference, (string Name, Func<Task<Leg>> Run) ours, Figures figures)
    {
        List<Leg> a = [await reference.Run()];
        List<Leg> b = [];
        for (int i = 0; i < 2; i++)
        {
            b.Add(await ours.Run());
            a.Add(await reference.Run());
        }

        double spread = a.Max(leg => leg.Rate) / a.Min(leg => leg.Rate);
        double rate = Figures.Median([.. a.Select(leg => leg.Rate)]);
        double own = Figures.Median([.. b.Select(leg => leg.Rate)]);
        figures.Add($"{reference.Name}.rate", rate, "activities/s");
        figures.Add($"{reference.Name}.cpu_us", Figures.Median([.. a.Select(leg => leg.CpuMicros)]),
            "us CPU per activity");
        figures.Add($"{reference.Name}.spread", spread, "fastest to slowest trial");
        figures.Add($"{ours.Name}.rate", own, "activities/s");
        figures.Add($"{ours.Name}.cpu_us", Figures.Median([.. b.Select(leg => leg.CpuMicros)]), "us CPU per activity");
        if (spread > MaxSpread)
        {
            figures.Say($"  {ours.Name}: no ratio, {reference.Name} was not steady");
        }
        else
        {
            figures.Add($"{ours.Name}.ratio", own / rate, $"times {reference.Name}");
        }
    }
}
