namespace Swarm.Lab.Results;

/// <summary>Collects what a reader must know before quoting an experiment's figures.</summary>
internal static class ResultWarnings
{
    private const int EnoughSeeds = 10;

    internal static IEnumerable<string> Of(ExperimentResult result)
    {
        List<string> warnings = [.. result.Warnings, .. result.Cases.SelectMany(Of)];
        if (result.Cases.Any(one => one.ValidRuns.Any() && one.Verdicts.Contains(Verdict.Unverified)))
        {
            warnings.Add("Leaving out the runs in which a fault had no effect makes the means too pessimistic. Use "
                + "more jobs, or a stronger or longer fault.");
        }

        if (result.Cases.Any(one => one.Unfinished > 0))
        {
            warnings.Add("Latencies, waits and turnarounds of unfinished runs leave out the jobs that still waited, "
                + "and may be much too low. Raise 'timeout'.");
        }

        if (result.HasMergedFaults)
        {
            warnings.Add("Swarm 0.2.0 measured some runs, whose recovery times may be too short. Run them again.");
        }

        if (result.Against is not null && !result.Paired.Any())
        {
            warnings.Add("No case shares a seed and a metric with a baseline, so there are no paired differences.");
        }

        if (result.Cases.Any(one => one.Runs.Count < EnoughSeeds))
        {
            warnings.Add($"Fewer than {EnoughSeeds} seeds give wide intervals, or none. Add --set seeds={EnoughSeeds}.");
        }

        return warnings.Select(text => Printable.Of(text, 2000));
    }

    // The runs of a case tend to have the same warnings, so those that differ only in numbers are shown once.
    private static IEnumerable<string> Of(CaseResult one) =>
        from run in one.ValidRuns
        from text in run.Warnings
        group (run.Seed, Text: text) by string.Concat(text.Where(char.IsLetter)) into same
        let others = same.DistinctBy(found => found.Seed).Count() - 1
        select (one.Parameters.Count > 0 ? $"{one.Label}, seed " : "Seed ") + same.First().Seed
            + (others > 0 ? $" (and {others} more)" : "") + $": {same.First().Text}";
}
