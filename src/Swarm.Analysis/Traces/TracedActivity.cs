namespace Swarm.Analysis.Traces;

/// <summary>An activity with its state and attempts.</summary>
public sealed class TracedActivity
{
    private TracedAttempt[] _attempts = [];

    // When an attempt that was given back became ready. The next attempt has waited since then.
    private long? _readyMicros;

    internal TracedActivity(int index, ActivityDefinition definition) => (Index, Definition) = (index, definition);

    public int Index { get; }

    public ActivityDefinition Definition { get; }

    public string Name => Definition.Name;

    public ActivityState State { get; private set; }

    /// <summary>When it entered its state; 0 if it has not changed since the submission.</summary>
    public long SinceMicros { get; private set; }

    /// <summary>
    /// The code of its latest change, which for a skipped or canceled activity belongs to no attempt.
    /// </summary>
    public ErrorCode Code { get; private set; }

    /// <summary>The message of its latest change.</summary>
    public string Message { get; private set; } = "";

    /// <summary>What that message says, as data.</summary>
    public StatusFacts Facts { get; private set; } = StatusFacts.None;

    /// <summary>The size of its inputs; 0 if it has none, and until it is known.</summary>
    public long InputBytes { get; private set; }

    /// <summary>Its attempts, oldest first.</summary>
    public IReadOnlyList<TracedAttempt> Attempts => _attempts;

    public TracedAttempt? Latest => _attempts.Length == 0 ? null : _attempts[^1];

    /// <summary>Whether it completed with an earlier result, without running.</summary>
    public bool IsReused => State == ActivityState.Completed && Latest?.Figures?.IsReused == true;

    /// <summary>Whether the campaign's program has handled its failure or canceled it, which fails nothing.</summary>
    public bool IsExcused { get; internal set; }

    /// <summary>Whether it waits for its owner to approve or reject it.</summary>
    public bool AwaitsApproval => Code == ErrorCode.AwaitsApproval;

    /// <summary>Whether it waits between two attempts for an agent, a server or disk space, or pauses.</summary>
    public bool AwaitsOutage =>
        (State == ActivityState.Created && Facts.Wait?.Kind is WaitKind.Time or WaitKind.Instrument)
        || (Latest is { State: ActivityState.Created } last && Wait.Holds(State, last.Facts.Wait));

    /// <summary>When a program or a block has added it; 0 if it was submitted with its campaign.</summary>
    internal long AddedMicros { get; private set; }

    internal TracedActivity Copy() => (TracedActivity)MemberwiseClone();

    internal void Apply(in TraceChange change)
    {
        Facts = change.Facts ?? OlderTexts.OfMessage(change.Code, change.Message ?? "");
        if (change.State == ActivityState.Assigned && Facts.Cause == StatusCause.ProgramKept && Latest is { } kept)
        {
            // The program has run throughout, so both are one attempt.
            TracedAttempt whole = new(change.Attempt, kept.Agent, kept.ReadyMicros, kept.AssignedMicros)
            {
                StagingMicros = kept.StagingMicros,
                EarlyStagingMicros = kept.EarlyStagingMicros,
                RunningMicros = kept.RunningMicros,
            };
            _attempts = [.. _attempts.AsSpan(..^1), whole];
        }
        else if (change.State == ActivityState.Assigned)
        {
            long ready = _readyMicros ?? (State == ActivityState.Queued ? SinceMicros : change.Micros);
            _attempts = [.. _attempts, new TracedAttempt(change.Attempt, change.Agent, ready, change.Micros)];
            _readyMicros = null;
        }
        else if (change is { State: ActivityState.Created, Code: ErrorCode.None }
            && Facts.Cause == StatusCause.GivenBack && Latest is { IsOpen: true } unstarted)
        {
            // Nothing has run, so the activity has only waited.
            (_attempts, _readyMicros) = (_attempts[..^1], unstarted.ReadyMicros);
        }
        else if (Latest is { IsOpen: true } open)
        {
            _attempts = [.. _attempts.AsSpan(..^1), Advance(open, change, Facts)];
        }
        else if (State == ActivityState.Completed && Latest is { } done && Outdates(change, done))
        {
            _attempts = [.. _attempts.AsSpan(..^1), done with { IsOutdated = true }];
        }
        else if (State == ActivityState.Completed && Latest is { } lost && change.Code == ErrorCode.InputMissing)
        {
            Withdrawal withdrawal = new(change.Micros, change.Message ?? "", Facts.Cause);
            _attempts = [.. _attempts.AsSpan(..^1), lost with { Withdrawal = withdrawal }];
        }

        IsExcused = false;
        InputBytes = change.InputBytes > 0 ? change.InputBytes : InputBytes;
        _readyMicros = change.State.IsFinal() ? null : _readyMicros;
        AddedMicros = SinceMicros == 0 && change is { State: ActivityState.Created, Code: ErrorCode.None }
            ? change.Micros : AddedMicros;
        (State, SinceMicros, Code, Message) = (change.State, change.Micros, change.Code, change.Message ?? "");
    }

    // A lost result is withdrawn with an error code, or by a retry, whose change already has the next attempt's number.
    private bool Outdates(in TraceChange change, TracedAttempt done) => Definition.IsHook
        || (change is { State: ActivityState.Created, Code: ErrorCode.None } && change.Attempt == done.Number);

    private TracedAttempt Advance(TracedAttempt open, in TraceChange change, StatusFacts facts)
    {
        // A batch job stays in StagingIn while it is queued, so only its figures can show how long it has staged.
        bool isBatchJob = Definition.Kind.IsBatchJob;
        if (change.State is ActivityState.StagingIn or ActivityState.Running)
        {
            return open.RunningMicros > 0 ? open with { State = change.State }
                : change.State == ActivityState.Running
                    ? open with { State = change.State, RunningMicros = change.Micros }
                : !isBatchJob ? open with { State = change.State, StagingMicros = change.Micros }
                : open.State == change.State ? open
                : open with { State = change.State, EarlyStagingMicros = change.Micros };
        }

        // Short phases are never reported, so the agent's own measurements place them, counting back from the result.
        (long staging, long running, long delay) = (open.StagingMicros, open.RunningMicros, 0);
        staging = isBatchJob && running == 0 && open.State == ActivityState.StagingIn ? change.Micros : staging;

        // A canceled program stops only after its change.
        if (change.Figures is { } figures
            && (running == 0 || (change.State != ActivityState.Canceled
                && (figures.RunMicros > 0 || figures.StagingMicros > 0))))
        {
            running = Math.Max(open.AssignedMicros, change.Micros - figures.KeepMicros - figures.RunMicros);
            if (open.RunningMicros > 0)
            {
                // The figures of a failure omit the time for keeping its workspace.
                delay = running - (change.State == ActivityState.Completed
                    ? RunFigures.StartOf(running, open.RunningMicros) : Math.Min(running, open.RunningMicros));
                running -= delay;
            }

            staging = Math.Max(open.AssignedMicros, running - figures.StagingMicros);
        }

        return open with
        {
            State = change.State,
            StagingMicros = staging,
            RunningMicros = running,
            EndedMicros = change.Micros,
            ReportDelayMicros = delay,
            Code = change.Code,
            Message = change.Message ?? "",
            Facts = facts,
            Figures = change.Figures,
            OutputBytes = change.OutputBytes,
        };
    }
}
