using Swarm.Analysis.Statistics;
using Swarm.Analysis.Traces;

namespace Swarm.Dashboard.Charts;

/// <summary>An attempt with the boundaries of its waiting, staging and running phases, none of them missing.</summary>
public readonly record struct AttemptSpan(TracedActivity Activity, TracedAttempt Attempt, long NowMicros)
{
    public long ReadyMicros => Attempt.ReadyMicros;

    /// <summary>An attempt that was lost before it reported a start is shown from its assignment.</summary>
    public long StartMicros => HasStagedEarly ? Attempt.RunningMicros
        : Attempt.StartedMicros > 0 ? Attempt.StartedMicros
        : Attempt.IsOpen ? EndMicros : Attempt.AssignedMicros;

    public long RunMicros => Attempt.RunningMicros > 0 ? Attempt.RunningMicros
        : Attempt.StagingMicros > 0 ? EndMicros : StartMicros;

    public long EndMicros => Attempt.IsOpen ? Math.Max(NowMicros, Attempt.AssignedMicros) : Attempt.EndedMicros;

    /// <summary>The time for which it fetched inputs.</summary>
    public long StageMicros => HasStagedEarly ? Attempt.StageMicros(NowMicros) : RunMicros - StartMicros;

    /// <summary>The part of its wait in which a batch job fetched inputs. It is empty for other attempts.</summary>
    public (long FromMicros, long ToMicros) EarlyStaging =>
        HasStagedEarly && Math.Min(Attempt.EarlyStagingMicros, Attempt.StartedMicros) is var from
            ? (from, from + StageMicros) : default;

    /// <summary>Whether it ended without a result, or with one that had to be computed again.</summary>
    public bool IsWasted => Attempt.IsWasted(Activity) && !IsProbe;

    /// <summary>Whether it met an outage before its program started, and so is a part of a wait.</summary>
    public bool IsProbe => Attempt.State == ActivityState.Created && Attempt.RunMicros(NowMicros) == 0
        && Attempt.Facts.Wait is not null;

    /// <summary>Whether it only looked for an earlier result, and ran nothing.</summary>
    public bool IsReuseCheck => Attempt.Outcome() == AttemptOutcome.ReuseCheck;

    private bool HasStagedEarly => Attempt is { EarlyStagingMicros: > 0, RunningMicros: > 0 };

    /// <summary>All attempts of a campaign.</summary>
    public static IEnumerable<AttemptSpan> AllOf(CampaignTrace trace)
    {
        foreach (TracedActivity activity in trace.Activities)
        {
            for (int i = 0; i < activity.Attempts.Count; i++)
            {
                yield return new AttemptSpan(activity, activity.Attempts[i], trace.UntilMicros);
            }
        }
    }
}
