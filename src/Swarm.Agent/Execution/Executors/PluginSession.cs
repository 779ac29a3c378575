using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Outputs;
using Swarm.Core.Primitives;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>The calls of one attempt to its plugin, which are the same at every place.</summary>
internal sealed class PluginSession
{
    private readonly AttemptScope _attempt;
    private readonly RunProgress _progress;
    private readonly RefusalLines _refusals = new();
    private GrowingOutputs? _growing;
    private ProgramKeys? _keys;
    private IAttemptPrograms? _programs;

    // How long the plugin's last call ran, until that is evaluated.
    private long _unevaluatedMicros;

    internal PluginSession(AttemptScope attempt, IActivityPlugin plugin, CancellationToken canceled)
    {
        _attempt = attempt;
        Plugin = plugin;
        _progress = new RunProgress(
            (state, note) => ReportAsync(state, note with { Text = Secrets.Mask(note.Text) }),
            plugin.WaitsElsewhere,
            attempt.Services.Time,
            canceled);
    }

    internal IActivityPlugin Plugin { get; }

    /// <summary>How the plugin isolates its programs. Both are read, so that a fault in either is reported.</summary>
    internal (bool EnclosesElsewhere, bool ProgramsTalk) Isolation => (Plugin.EnclosesElsewhere, Plugin.ProgramsTalk);

    /// <summary>The secrets of the latest request, which must not appear in messages.</summary>
    internal AttemptSecrets Secrets { get; private set; } = AttemptSecrets.None;

    /// <summary>Whether a run has started, and may have left logs and a checkpoint.</summary>
    internal bool HasStarted { get; private set; }

    /// <inheritdoc cref="IAttemptPrograms.IsInOvertime"/>
    internal bool IsInOvertime => _progress.IsInOvertime || _programs is { IsInOvertime: true };

    /// <summary>Reports the run. The log revokes one that is reported as running long after its time limit.</summary>
    internal ValueTask ReportAsync(ActivityState state, StatusNote note) =>
        _attempt.ReportAsync(IsInOvertime ? ActivityState.StagingIn : state, note);

    internal PluginRequest RequestFor(StagedAttempt staged, IAttemptPrograms programs)
    {
        (Secrets, _programs) = (staged.Secrets, programs);
        _keys = new ProgramKeys(
            staged.Inputs.AreAnyShared ? _refusals.Watch(programs) : programs, _attempt.Services.Time);
        return new PluginRequest(staged, PluginContext.Of(_attempt, Plugin, staged, programs, _keys, _progress));
    }

    /// <summary>Prepares the programs and the plugin, records the run, and reports its first state.</summary>
    /// <exception cref="SwarmException">One of them refuses.</exception>
    internal async ValueTask<PluginRequest> PrepareAsync(
        StagedAttempt staged, IAttemptPrograms programs, ActivityState state, CancellationToken cancellationToken)
    {
        (Secrets, _programs) = (staged.Secrets, programs);
        if (await programs.EncloseAsync(staged.Inputs.Locations, cancellationToken) is { } refusal)
        {
            throw ErrorOf(refusal);
        }

        PluginRequest request = RequestFor(staged, programs);
        if (!_attempt.Order.IsAdopted
            && await PluginCall.PrepareAsync(Plugin, request.Context, cancellationToken) is { IsDone: false } refused)
        {
            throw ErrorOf(refused);
        }

        await ReportAsync(state, staged.StartNote);
        _attempt.Recorder.Begin(staged);
        _progress.Restart(_attempt.Elapsed);
        return request;

        SwarmException ErrorOf(PluginOutcome outcome) =>
            new(outcome.Code, Secrets.Mask(outcome.Message)) { Facts = outcome.Facts.WithTexts(Secrets.Mask) };
    }

    /// <summary>Calls the plugin, and meanwhile saves checkpoints and hashes outputs.</summary>
    /// <returns>The outcome; null if there is nothing to reattach to.</returns>
    internal ValueTask<PluginOutcome?> CallAsync(PluginRequest request, CancellationToken cancellationToken)
    {
        HasStarted = true;
        _keys?.Begin();
        return _attempt.Checkpointer is null && !request.HashesEarly
            ? RunInTimeAsync(request, cancellationToken) : RunAndFollowAsync(request, cancellationToken);
    }

    /// <summary>Waits for the files that another host has written, and reports which one is missing.</summary>
    internal Task WaitForAsync(LateOutputs? late, PluginOutcome? outcome, CancellationToken cancellationToken) =>
        late?.WaitAsync(
            outcome is { IsDone: true },
            name => _progress.Report(new ActivityProgress($"its job has ended; waiting for '{name}' to appear")),
            cancellationToken) ?? Task.CompletedTask;

    /// <summary>Makes the result of the run from the plugin's outcome, and records it.</summary>
    internal ProgramResult Evaluate(PluginOutcome outcome, StagedAttempt staged, IAttemptPrograms programs)
    {
        if (outcome.Notice.Length > 0)
        {
            staged = staged with
            {
                Inputs = staged.Inputs with { Warnings = [.. staged.Inputs.Warnings, outcome.Notice] },
            };
        }

        ProgramResult result = RunEvaluation.Of(
            _attempt, staged, programs, outcome, _progress, _keys?.UnnoticedMicros ?? 0, _refusals);
        _unevaluatedMicros = 0;
        ActivityOutcome.Failed? failed = result.Failure as ActivityOutcome.Failed;

        // A failed run that still has a handle must be canceled, and one that met an outage runs again anyway.
        if (failed is null || (failed.Outage is null && !SavedJobHandle.IsIn(_attempt.Workspace.Root)))
        {
            _attempt.Recorder.End(staged, new RunEnd(
                _attempt.Meter.Figures, failed?.Code ?? ErrorCode.None, failed?.Message ?? result.PluginWarning,
                result.ProcessWarning, result.Staged.Inputs.Warnings)
            {
                Facts = failed?.Facts ?? StatusFacts.None,
                Answer = result.Answer,
            });
        }

        return result with { Hashed = _growing };
    }

    /// <summary>Measures a run that a cancellation has ended before its evaluation.</summary>
    internal void MeasureCanceled(OperationCanceledException cancellation)
    {
        if (HasStarted && _unevaluatedMicros > 0 && _programs is { } programs)
        {
            long suspendedMicros = (long)(_progress.Suspended ?? programs.Suspended).TotalMicroseconds;
            _attempt.Meter.SetRun(
                Math.Max(1, _unevaluatedMicros - suspendedMicros), programs.UsageUntil(cancellation), 0);
        }
    }

    /// <summary>The result that an earlier process has recorded.</summary>
    internal ProgramResult Recall(RunEnd end, StagedAttempt staged)
    {
        (Secrets, HasStarted, _attempt.Handover.IsDone) = (staged.Secrets, true, true);
        return end.Code == ErrorCode.None
            ? new ProgramResult(staged, null)
            {
                PluginWarning = end.Message,
                ProcessWarning = end.ProcessWarning,
                Answer = end.Answer,
            }
            : new ProgramResult(staged, _attempt.Failed(end.Code, end.Message, end.Facts));
    }

    /// <inheritdoc cref="ProgramKeys.ExcludeWait"/>
    internal void ExcludeWait() => _keys?.ExcludeWait();

    /// <summary>Notes that the run to reattach to is gone, and has left nothing for this attempt.</summary>
    internal void ForgetRun() => HasStarted = false;

    /// <summary>Drops the hashes that were not used, and stops reporting progress.</summary>
    internal ValueTask EndAsync()
    {
        _growing?.DropPrefixes();
        return _progress.EndAsync();
    }

    private async ValueTask<PluginOutcome?> RunInTimeAsync(PluginRequest request, CancellationToken cancellationToken)
    {
        ActivityContext context = request.Context;
        try
        {
            return request.PlaceEnforcesLimit
                ? await PluginCall.RunAsync(Plugin, context, cancellationToken)
                : await PluginCall.RunInTimeAsync(Plugin, context, _progress, request.Handle, cancellationToken);
        }
        finally
        {
            _unevaluatedMicros = _progress.IsWaiting ? 0 : _attempt.Meter.MicrosSince(_progress.Since);
            _progress.ReadSuspended();
        }
    }

    private void ReportCheckpoint(string? note)
    {
        if (note is not null)
        {
            _progress.Report(new ActivityProgress(note));
        }

        _progress.Repeat();
    }

    private async ValueTask<PluginOutcome?> RunAndFollowAsync(
        PluginRequest request, CancellationToken cancellationToken)
    {
        StagedAttempt staged = request.Staged;
        DataFabric fabric = _attempt.Services.Fabric;
        _growing = request.HashesEarly
            ? new(staged.Workspace, fabric.Store, path => NextReaders.NeedCopy(_attempt.Order, fabric.Self, path))
            : null;
        using CancellationTokenSource running = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task? saving = _attempt.Checkpointer?.SavePeriodicallyAsync(
            _attempt.CheckpointFilesIn(staged.Workspace, staged.Inputs.Watch),
            request.FetchCheckpoint,
            () => _progress.IsWaiting ? TimeSpan.Zero : _attempt.Services.Time.GetElapsedTime(_progress.Since),
            ReportCheckpoint,
            running.Token);
        Task? hashing = null;
        try
        {
            Task<PluginOutcome?> run = RunInTimeAsync(request, cancellationToken).AsTask();
            if (_growing is { } growing)
            {
                // Stopping a follower takes two thread switches, during which the core of a short program is idle.
                await ((Task)run).WaitAsync(GrowingOutputs.MinPause, _attempt.Services.Time, CancellationToken.None)
                    .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                hashing = run.IsCompleted ? null : growing.FollowAsync(_attempt.Services.Time, running.Token);
            }

            return await run;
        }
        finally
        {
            Task following = Task.WhenAll(saving ?? Task.CompletedTask, hashing ?? Task.CompletedTask);
            await running.CancelAsync();
            await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await (following.IsFaulted ? following : Task.CompletedTask);
        }
    }
}
