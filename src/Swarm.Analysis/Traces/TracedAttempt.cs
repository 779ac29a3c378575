namespace Swarm.Analysis.Traces;

/// <summary>
/// One attempt that was assigned to an agent. Times are broker time in microseconds since 1970, in the order of the
/// properties; a phase that was not reached has 0. The attempt waits until <see cref="StagingMicros"/>, fetches inputs
/// until <see cref="RunningMicros"/>, and runs and stores outputs until <see cref="EndedMicros"/>.
/// </summary>
public sealed record TracedAttempt(int Number, string Agent, long ReadyMicros, long AssignedMicros)
{
    public long StagingMicros { get; init; }

    public long RunningMicros { get; init; }

    public long EndedMicros { get; init; }

    /// <summary>
    /// Completed, Failed, Canceled or Skipped once it has ended, or Created if it was requeued without a result.
    /// </summary>
    public ActivityState State { get; init; } = ActivityState.Assigned;

    public ErrorCode Code { get; init; }

    /// <summary>Why it did not succeed. Empty unless the reader is the campaign's owner or an operator.</summary>
    public string Message { get; init; } = "";

    /// <summary>What the message says, as data.</summary>
    public StatusFacts Facts { get; init; } = StatusFacts.None;

    /// <summary>Whether it was released to wait for an outage to end, or for the holder of an input.</summary>
    public bool MetOutage => State == ActivityState.Created && Facts.Wait is not null;

    /// <summary>What its agent measured; null while it is open, and if its agent reported nothing.</summary>
    public RunFigures? Figures { get; init; }

    public long OutputBytes { get; init; }

    /// <summary>Whether it completed, and was then withdrawn for a changed input or a hook's new event.</summary>
    public bool IsOutdated { get; init; }

    /// <summary>
    /// When a batch job began to fetch inputs, which it does before it is queued; 0 for other attempts. Its
    /// <see cref="StagingMicros"/> counts back from its start, so that all its waiting is one phase.
    /// </summary>
    internal long EarlyStagingMicros { get; init; }

    /// <summary>Null unless it completed and its outputs were then lost.</summary>
    internal Withdrawal? Withdrawal { get; init; }

    /// <summary>How much later its result was recorded than its reported start and its figures imply.</summary>
    internal long ReportDelayMicros { get; init; }

    /// <summary>The linked site to which it was delegated; null if it was assigned to an agent.</summary>
    internal string? Site => SiteOf(Agent);

    /// <summary>The worker that ran it, once it has ended; null if none. A loss has no figures.</summary>
    internal string? Worker => Figures?.Worker ?? Facts.Worker;

    public bool IsOpen => EndedMicros == 0;

    /// <summary>When it began to use its agent; 0 if the log does not show that it did.</summary>
    public long StartedMicros => StagingMicros > 0 ? StagingMicros : RunningMicros;

    /// <summary>The time for which it has used its agent, without the delay of a result.</summary>
    public long BusyMicros(long nowMicros) => StartedMicros == 0 ? 0 : Math.Max(
        0,
        (IsOpen ? nowMicros : EndedMicros) - StartedMicros
            - (State == ActivityState.Completed ? ReportDelayMicros : 0));

    /// <summary>The linked site for which an agent's name stands; null for a real agent.</summary>
    internal static string? SiteOf(string agent) =>
        agent.StartsWith(SiteNames.Prefix, StringComparison.Ordinal) ? agent[SiteNames.Prefix.Length..] : null;
}
