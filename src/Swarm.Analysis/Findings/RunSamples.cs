using Swarm.Analysis.Prediction;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Collects the run times that can be compared with others of their kind.</summary>
internal static class RunSamples
{
    private const int MinEarlierRuns = 3;

    internal static List<RunSample> Of(AnalysisScope scope)
    {
        Dictionary<string, double> speeds = scope.Context.Agents.Where(agent => agent.SpeedPermille > 0)
            .DistinctBy(agent => agent.Agent).ToDictionary(agent => agent.Agent, agent => agent.SpeedPermille / 1000.0);
        double SpeedOf(TracedAttempt attempt) => speeds.GetValueOrDefault(attempt.Agent, 1);

        // A campaign's program only waits for its steps, and a service for its calls.
        List<RunSample> samples = [];
        foreach (IGrouping<ActivityKind, TracedActivity> kind in scope.Trace.Activities
            .Where(one => scope.Trace.Program == ProgramState.None || one.Name != ProgramActivity.Name)
            .Where(one => !one.Definition.IsService && one.Latest is { } latest && !SiteDelayRule.Explains(scope, one)
                && (latest.State == ActivityState.Running || latest.Outcome() == AttemptOutcome.Succeeded))
            .GroupBy(one => one.Definition.Kind))
        {
            TracedActivity[] ended = [.. kind.Where(one => !one.Latest!.IsOpen)];
            SizeModel.Sample[] own = Array.ConvertAll(
                ended,
                one => new SizeModel.Sample(one.InputBytes, (long)(one.Latest!.RunMicros(0) * SpeedOf(one.Latest!))));
            RunSample.Norm? norm = ended.Length >= KindPrediction.EnoughRuns
                ? new(SizeModel.Of(own)!, false, ended.Any(one => one.Latest!.Agent != ended[0].Latest!.Agent))
                : NormOfOthers(own, scope.Context.Baselines.GetValueOrDefault(kind.Key)?.Time);
            if (norm is not null)
            {
                samples.AddRange(kind.Select(
                    one =>
                        new RunSample(one, one.Latest!, one.Latest!.RunMicros(scope.Now), SpeedOf(one.Latest!), norm)));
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

    // The history includes this campaign, whose runs must not be judged by themselves.
    private static RunSample.Norm? NormOfOthers(SizeModel.Sample[] own, SizeModel? history)
    {
        List<SizeModel.Sample> others = [.. history?.Samples.Where(one => !one.IsLowerBound) ?? []];
        foreach (SizeModel.Sample run in own)
        {
            int same = others.FindLastIndex(other => Math.Abs(other.Value - run.Value) <= run.Value / 100);
            if (same >= 0)
            {
                others.RemoveAt(same);
            }
        }

        return others.Count < MinEarlierRuns ? null : new RunSample.Norm(SizeModel.Of(others)!, true, false);
    }
}
