using Swarm.Analysis.Prediction;
using Swarm.Analysis.Traces;
using Swarm.Model;

namespace Swarm.Benchmarks.Prediction;

/// <summary>
/// Compares finished campaigns with earlier predictions. An error is a percentage of the actual value.
/// </summary>
internal sealed class PredictionErrors
{
    // What a bid assumes of an activity without a prediction.
    private const long DefaultMicros = 1_000_000;

    private readonly List<double> _time = [];
    private readonly List<double> _timeByDefault = [];
    private readonly List<double> _memory = [];
    private readonly List<double> _end = [];
    private int _timesWithinHigh;
    private int _peaksWithinHigh;

    internal void Add(CampaignTrace trace, Predictions before)
    {
        foreach (TracedActivity activity in trace.Activities)
        {
            if (activity.Latest?.Figures is not { RunMicros: > 0 } actual
                || before.For(activity.Definition.Kind) is not { Time: { } time } known)
            {
                continue;
            }

            SizeModel.Estimate predicted = time.At(activity.InputBytes);
            _time.Add(Error(predicted.Expected, actual.RunMicros));
            _timeByDefault.Add(Error(DefaultMicros, actual.RunMicros));
            _timesWithinHigh += actual.RunMicros <= predicted.High ? 1 : 0;
            if (known.Memory?.At(activity.InputBytes) is { } memory
                && actual.Usage.PeakMemoryBytes is > 0 and long peak)
            {
                _memory.Add(Error(memory.Expected, peak));
                _peaksWithinHigh += peak <= memory.High ? 1 : 0;
            }
        }

        CampaignTrace submitted =
            new CampaignTrace(trace.Id, trace.Name, [.. trace.Activities.Select(one => one.Definition)])
            .With([new TraceChange(trace.SubmittedMicros, -1, ActivityState.Created)]);
        if (before.EstimateEnd(submitted) is { } estimate)
        {
            _end.Add(Error(estimate.RemainingMicros, trace.EndedMicros - trace.SubmittedMicros));
        }
    }

    internal void WriteTo(BenchmarkReport report, string prefix)
    {
        if (_time.Count > 0)
        {
            report.Add($"{prefix}.activities", _time.Count, "");
            report.Add($"{prefix}.time.median", BenchmarkReport.Median(_time), "% error");
            report.Add($"{prefix}.time.p90", BenchmarkReport.Quantile(_time, 0.9), "% error");
            report.Add($"{prefix}.time.default", BenchmarkReport.Median(_timeByDefault), "% error with 1 s for all");
            report.Add($"{prefix}.time.covered", 100.0 * _timesWithinHigh / _time.Count, "% within the high value");
        }

        if (_memory.Count > 0)
        {
            report.Add($"{prefix}.memory.median", BenchmarkReport.Median(_memory), "% error");
            report.Add($"{prefix}.memory.covered", 100.0 * _peaksWithinHigh / _memory.Count, "% within the high value");
        }

        if (_end.Count > 0)
        {
            report.Add($"{prefix}.end.median", BenchmarkReport.Median(_end), "% error at submission");
        }
    }

    internal static double Error(long predicted, long actual) => 100.0 * Math.Abs(predicted - actual) / actual;
}
