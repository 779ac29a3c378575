using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Findings;

/// <summary>An attempt that failed or was requeued, or the failure of an activity that had no open attempt.</summary>
internal sealed class Setback
{
    private readonly CauseTable _causes;
    private CauseTable.Cause? _cause;
    private Diagnosis? _diagnosis;

    private Setback(TracedActivity activity, TracedAttempt? attempt, bool isFinal, CauseTable causes)
    {
        (Activity, Attempt, IsFinal, _causes) = (activity, attempt, isFinal, causes);
        (Code, Message, Facts) = attempt is null
            ? (activity.Code, activity.Message, activity.Facts) : (attempt.Code, attempt.Message, attempt.Facts);

        // The wait for an absent output counts only towards the loss of its holder.
        IsExplained = attempt is { MetOutage: true };
        if (Code == ErrorCode.TooManyReleases)
        {
            // An older log lacks the code of the last requeue, so that of a like one stands for it.
            TracedAttempt[] requeued = [.. activity.Attempts.Where(one => one.Outcome() == AttemptOutcome.Requeued)];
            Code = Facts.LastCode != ErrorCode.None ? Facts.LastCode
                : (requeued.LastOrDefault(one => one.Facts == Facts) ?? requeued.LastOrDefault())?.Code
                    ?? (attempt is null ? ErrorCode.InputMissing : Code);
        }
    }

    internal TracedActivity Activity { get; }

    internal TracedAttempt? Attempt { get; }

    /// <summary>Whether the activity has failed permanently with it.</summary>
    internal bool IsFinal { get; }

    /// <summary>The underlying cause, also for an activity that was requeued too often.</summary>
    internal ErrorCode Code { get; }

    internal string Message { get; }

    internal StatusFacts Facts { get; }

    internal string Agent => Attempt?.Agent ?? "";

    internal long Micros => Attempt?.EndedMicros ?? Activity.SinceMicros;

    internal long BadputMicros => Attempt is { } attempt && attempt.IsBadput(Activity) ? attempt.BusyMicros(0) : 0;

    /// <summary>Whether a finding accounts for it already.</summary>
    internal bool IsExplained { get; set; }

    internal bool IsNearMemoryLimit => Activity.Definition.Needs.MemoryBytes is > 0 and long limit
        && Attempt?.Figures?.Usage.PeakMemoryBytes >= 0.95 * limit;

    /// <summary>Its own diagnosis, which costs more than <see cref="Cause"/>.</summary>
    internal Diagnosis Diagnosis => _diagnosis ??= FailureClassifier.Of(Code, Message, Facts, IsNearMemoryLimit);

    internal CauseTable.Cause Cause => _cause ??= _causes.Of(this);

    /// <summary>The diagnosis's evidence, or the error code for a reader who may not see messages.</summary>
    internal string EvidenceOf(Diagnosis diagnosis) =>
        diagnosis.Evidence.Length > 0 ? AnalysisScope.Line(diagnosis.Evidence) : $"error code {Code}";

    /// <summary>The setbacks of a campaign, oldest first, apart from those that its program has dealt with.</summary>
    internal static List<Setback> Of(CampaignTrace trace)
    {
        List<Setback> all = [];
        CauseTable causes = new();
        foreach (TracedActivity activity in trace.Activities.Where(one => !one.IsExcused))
        {
            // The program has given the reason itself.
            if (activity is { Name: ProgramActivity.Name, State: ActivityState.Failed } && trace.ProgramFailure != "")
            {
                continue;
            }

            bool hasFailed = activity.State == ActivityState.Failed;
            for (int i = 0; i < activity.Attempts.Count; i++)
            {
                TracedAttempt attempt = activity.Attempts[i];

                // A try during an outage or with too small an automatic limit is the fault of no activity or agent.
                if ((attempt.Outcome() == AttemptOutcome.Failed && !attempt.WasUndersized(activity))
                    || (attempt.Outcome() == AttemptOutcome.Requeued && attempt.Facts.Wait is not { IsOutage: true }))
                {
                    bool isLast = i == activity.Attempts.Count - 1 && attempt.State == ActivityState.Failed;
                    all.Add(new Setback(activity, attempt, hasFailed && isLast, causes));
                }
            }

            if (hasFailed && activity.Latest?.State != ActivityState.Failed)
            {
                all.Add(new Setback(activity, null, true, causes));
            }
        }

        return [.. all.OrderBy(setback => setback.Micros)];
    }

    /// <summary>The distinct activities of some setbacks, in their order.</summary>
    internal static int[] ActivitiesOf(IEnumerable<Setback> setbacks) =>
        [.. setbacks.Select(setback => setback.Activity.Index).Distinct()];
}
