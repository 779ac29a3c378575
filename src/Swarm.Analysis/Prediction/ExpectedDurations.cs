using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Prediction;

/// <summary>
/// How long each activity of a campaign is expected to occupy its cores: the declared or the predicted time, corrected
/// by what the campaign's own runs took, staging included.
/// </summary>
internal sealed class ExpectedDurations
{
    // With fewer runs of its own, a campaign relies on the history of its owner, which includes them.
    private const int MinOwnRuns = 3;

    private readonly Dictionary<(ActivityKind Kind, bool IsDeclared), OwnRuns> _own = [];
    private readonly Predictions _predictions;

    internal ExpectedDurations(CampaignTrace trace, Predictions predictions)
    {
        _predictions = predictions;
        foreach (TracedActivity activity in trace.Activities)
        {
            if (activity is { State: ActivityState.Completed, IsReused: false, Latest: { } run })
            {
                OwnRuns own = _own.GetValueOrDefault(KeyOf(activity));
                _own[KeyOf(activity)] = new OwnRuns(
                    own.Count + 1, own.Micros + run.BusyMicros(trace.NowMicros), own.Weight + WeightOf(activity));
                Completed++;
            }
        }
    }

    /// <summary>The number of activities that ran to completion.</summary>
    internal int Completed { get; }

    /// <summary>The expected time in microseconds; null if it is neither declared nor measured.</summary>
    internal double? Of(TracedActivity activity)
    {
        OwnRuns own = _own.GetValueOrDefault(KeyOf(activity));
        double speed = Math.Max(1, _predictions.SpeedPermille) / 1000.0;
        if (activity.Definition.ExpectedMicros > 0)
        {
            return activity.Definition.ExpectedMicros * (own.Count > 0 ? own.Micros / own.Weight : 1 / speed);
        }

        if (own.Count < MinOwnRuns && ModelOf(activity) is { } learned && learned.Samples.Count > own.Count)
        {
            return WeightOf(activity) / speed;
        }

        // An input that does not exist yet is taken to be like those so far.
        return own.Count == 0 ? null
            : activity.InputBytes > 0 ? WeightOf(activity) * own.Micros / own.Weight : own.Micros / own.Count;
    }

    private static (ActivityKind, bool) KeyOf(TracedActivity activity) =>
        (activity.Definition.Kind, activity.Definition.ExpectedMicros > 0);

    private SizeModel? ModelOf(TracedActivity activity) => _predictions.For(activity.Definition.Kind)?.Time;

    // Its time at speed 1. Where nothing is known, all activities of a kind count alike.
    private double WeightOf(TracedActivity activity) => activity.Definition.ExpectedMicros is > 0 and long declared
        ? declared : Math.Max(1, ModelOf(activity)?.ExpectedAt(activity.InputBytes) ?? 1);

    /// <summary>The sums over a kind's completed runs.</summary>
    private readonly record struct OwnRuns(int Count, double Micros, double Weight);
}
