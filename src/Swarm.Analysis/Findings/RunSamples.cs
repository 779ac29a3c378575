using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Collects the run times that can be compared with others of their kind.</summary>
internal static class RunSamples
{
    // These turn a median absolute deviation, and the distance from the median to the 95th percentile, into the
    // standard deviation of a normal distribution.
    private const double MadScale = 1.4826;
    private const double P95Scale = 1.645;
    private const int MinBaselineRuns = 3;

    internal static List<RunSample> Of(AnalysisScope scope)
    {
        List<RunSample> samples = [];
        foreach (IGrouping<ActivityKind, TracedActivity> kind in scope.Trace.Activities
            .Where(one => one.State == ActivityState.Running || one.Latest?.Outcome() == AttemptOutcome.Succeeded)
            .Where(one => one.Latest is not null).GroupBy(one => one.Definition.Kind))
        {
            TracedAttempt[] ended = [.. kind.Select(one => one.Latest!).Where(attempt => !attempt.IsOpen)];
            if (NormOf(ended, scope.Context.Baselines.GetValueOrDefault(kind.Key)) is { } norm)
            {
                samples.AddRange(
                    kind.Select(one => new RunSample(one, one.Latest!, one.Latest!.RunMicros(scope.Now), norm)));
            }
        }

        return samples;
    }

    internal static double Median(IEnumerable<double> values)
    {
        double[] sorted = [.. values];
        Array.Sort(sorted);
        return (sorted[(sorted.Length - 1) / 2] + sorted[sorted.Length / 2]) / 2;
    }

    private static RunSample.Norm? NormOf(TracedAttempt[] ended, KindBaseline? baseline)
    {
        if (ended.Length >= KindBaseline.EnoughRuns)
        {
            double[] logs = [.. ended.Select(attempt => Math.Log(Math.Max(1, attempt.RunMicros(0))))];
            double median = Median(logs);
            return new RunSample.Norm(
                (long)Math.Round(Math.Exp(median)),
                MadScale * Median(logs.Select(log => Math.Abs(log - median))),
                ended.Length,
                false,
                ended.Any(attempt => attempt.Agent != ended[0].Agent));
        }

        return baseline is not { Runs: >= MinBaselineRuns, MedianRunMicros: > 0 } ? null : new RunSample.Norm(
            baseline.MedianRunMicros,
            Math.Log(Math.Max(1, (double)baseline.P95RunMicros / baseline.MedianRunMicros)) / P95Scale,
            baseline.Runs,
            true,
            false);
    }
}
