using System.Runtime.InteropServices;
using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>Counts the successful runs of each kind of activity, in total and on each agent.</summary>
internal sealed class OutcomeTable
{
    private readonly Dictionary<ActivityKind, KindRuns> _kinds = [];

    /// <param name="trace">The campaign.</param>
    /// <param name="placeOf">What to count an attempt for, in place of its agent.</param>
    internal OutcomeTable(CampaignTrace trace, Func<TracedAttempt, string>? placeOf = null)
    {
        foreach (TracedActivity activity in trace.Activities)
        {
            if (activity.Latest is { } attempt && attempt.Outcome() == AttemptOutcome.Succeeded)
            {
                KindRuns runs = CollectionsMarshal.GetValueRefOrAddDefault(_kinds, activity.Definition.Kind, out _)
                    ??= new KindRuns();
                runs.Total++;
                runs.WithOutput += attempt.OutputBytes > 0 ? 1 : 0;
                runs.PeakMemoryBytes = Math.Max(runs.PeakMemoryBytes, attempt.Figures?.Usage.PeakMemoryBytes ?? 0);
                runs.LongestMicros = Math.Max(runs.LongestMicros, attempt.RunMicros(0));
                CollectionsMarshal.GetValueRefOrAddDefault(
                    runs.ByAgent, placeOf?.Invoke(attempt) ?? attempt.Agent, out _)++;
            }
        }
    }

    internal IReadOnlyDictionary<ActivityKind, KindRuns> Kinds => _kinds;

    internal KindRuns this[ActivityKind kind] => _kinds.GetValueOrDefault(kind) ?? new KindRuns();

    internal sealed class KindRuns
    {
        internal int Total { get; set; }

        internal int WithOutput { get; set; }

        internal long PeakMemoryBytes { get; set; }

        internal long LongestMicros { get; set; }

        internal Dictionary<string, int> ByAgent { get; } = [];
    }
}
