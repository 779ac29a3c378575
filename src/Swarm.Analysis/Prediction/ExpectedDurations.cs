using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Prediction;

/// <summary>How long each activity of a campaign is expected to occupy its cores, staging included.</summary>
internal sealed class ExpectedDurations
{
    // With fewer runs of its own, a campaign relies on the history of its owner, which includes them.
    private const int MinOwnRuns = 3;

    private readonly Dictionary<ActivityKind, OwnRuns> _own = [];
    private readonly Predictions _predictions;

    internal ExpectedDurations(CampaignTrace trace, Predictions predictions)
    {
        _predictions = predictions;
        foreach (TracedActivity activity in trace.Activities)
        {
            if (activity is { State: ActivityState.Completed, IsReused: false, Latest: { } run })
            {
                long micros = run.BusyMicros(trace.NowMicros);
                long declared = activity.Definition.ExpectedMicros;
                OwnRuns own = _own.GetValueOrDefault(activity.Definition.Kind);
                _own[activity.Definition.Kind] = new OwnRuns(
                    own.Count + 1,
                    own.Micros + micros,
                    own.DeclaredMicros + declared,
                    own.MicrosOfDeclared + (declared > 0 ? micros : 0));
                Completed++;
            }
        }
    }

    /// <summary>The number of activities that ran to completion.</summary>
    internal int Completed { get; }

    /// <summary>The expected time in microseconds; null if it is neither declared nor measured.</summary>
    internal double? Of(ActivityDefinition activity)
    {
        OwnRuns own = _own.GetValueOrDefault(activity.Kind);
        double speed = Math.Max(1, _predictions.SpeedPermille) / 1000.0;
        if (activity.ExpectedMicros > 0)
        {
            return activity.ExpectedMicros
                * (own.DeclaredMicros > 0 ? own.MicrosOfDeclared / own.DeclaredMicros : 1 / speed);
        }

        return own.Count < MinOwnRuns && _predictions.For(activity.Kind) is { } learned && learned.Runs > own.Count
            ? learned.MedianMicros / speed
            : own.Count > 0 ? own.Micros / own.Count : null;
    }

    /// <summary>The sums over a kind's completed runs; the last two cover those with a declared time.</summary>
    private readonly record struct OwnRuns(int Count, double Micros, double DeclaredMicros, double MicrosOfDeclared);
}
