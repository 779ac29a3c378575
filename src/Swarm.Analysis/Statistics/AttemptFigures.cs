using Swarm.Analysis.Traces;

namespace Swarm.Analysis.Statistics;

/// <summary>The definitions that statistics, exports and findings share.</summary>
public static class AttemptFigures
{
    public static AttemptOutcome Outcome(this TracedAttempt attempt) => attempt.State switch
    {
        _ when attempt.IsOpen => AttemptOutcome.Open,
        ActivityState.Completed =>
            attempt.Figures is { IsReused: true } ? AttemptOutcome.ReuseCheck : AttemptOutcome.Succeeded,
        ActivityState.Failed => AttemptOutcome.Failed,
        ActivityState.Canceled or ActivityState.Skipped => AttemptOutcome.Canceled,
        _ => attempt.Code == ErrorCode.None ? AttemptOutcome.ReuseCheck : AttemptOutcome.Requeued,
    };

    /// <summary>The time from ready until it began to use its agent, or until it ended without doing so.</summary>
    public static long WaitMicros(this TracedAttempt attempt, long nowMicros) => Math.Max(
        0,
        (attempt.StartedMicros > 0 ? attempt.StartedMicros : attempt.IsOpen ? nowMicros : attempt.EndedMicros)
            - attempt.ReadyMicros);

    /// <summary>The time for which it fetched inputs, or waited in a batch system.</summary>
    public static long StageMicros(this TracedAttempt attempt, long nowMicros) =>
        attempt.RunningMicros == 0 ? attempt.BusyMicros(nowMicros)
        : Math.Max(0, attempt.RunningMicros - attempt.StartedMicros);

    /// <summary>The time for which its program ran: as its agent measured it, or else as the log shows it.</summary>
    public static long RunMicros(this TracedAttempt attempt, long nowMicros) =>
        attempt.Figures is { RunMicros: > 0 } figures ? figures.RunMicros
        : attempt.BusyMicros(nowMicros) - attempt.StageMicros(nowMicros);

    /// <summary>Whether it has ended and the campaign keeps no result of it.</summary>
    public static bool IsWasted(this TracedAttempt attempt, TracedActivity activity) =>
        attempt.Outcome() is not (AttemptOutcome.Open or AttemptOutcome.ReuseCheck)
        && !(activity.State == ActivityState.Completed && ReferenceEquals(attempt, activity.Latest));

    /// <summary>Its memory request and its time limit: the automatic ones that it got, or else the declared.</summary>
    internal static (long MemoryBytes, long LimitMicros) RequestOf(this TracedAttempt attempt, TracedActivity activity)
    {
        RunLimits granted = attempt.Figures?.Granted ?? default;
        return (
            granted.MemoryBytes > 0 ? granted.MemoryBytes : activity.Definition.Needs.MemoryBytes,
            granted.Micros > 0 ? granted.Micros : activity.Definition.TimeLimitMicros);
    }

    /// <summary>Whether it exceeded an automatic limit that was below the declared one.</summary>
    internal static bool WasUndersized(this TracedAttempt attempt, TracedActivity activity) =>
        attempt.Figures?.Granted.ExceededBy(attempt.Code) is > 0 and long limit
        && limit < activity.Definition.Ceiling.ExceededBy(attempt.Code);

    /// <summary>Whether its time was lost: it left neither a result nor a new checkpoint.</summary>
    internal static bool IsBadput(this TracedAttempt attempt, TracedActivity activity) =>
        attempt.IsWasted(activity) && !attempt.Facts.HasSavedCheckpoint;
}
