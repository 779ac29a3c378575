using Microsoft.Extensions.Logging;
using Swarm.Agent.Execution.Enclosures;
using Swarm.Agent.Fabric;
using Swarm.Agent.Telemetry;
using Swarm.Core;
using Swarm.Plugins;

namespace Swarm.Agent.Execution;

/// <summary>
/// Runs one attempt: creates the workspace, stages the inputs, calls the plugin and collects the outputs. Every failure
/// becomes an outcome.
/// </summary>
internal sealed class Run(
    RunOrder order,
    DataFabric fabric,
    AgentId agent,
    PluginCatalog plugins,
    ProcessRunner processes,
    ReadOnlyMounts mounts,
    IReadOnlyList<string> hiddenPaths,
    TimeProvider time,
    ILogger logger,
    RunEnvironment environment,
    ResumeServices resume)
{
    private const int MaxReasonLength = 300;

    private RunFigures _figures = RunFigures.None;
    private Staging _staging = Staging.Nothing;
    private RunProgress _progress = null!;
    private StagedDigests _digests = StagedDigests.None;
    private Checkpointer? _checkpointer;
    private string _startNote = "";
    private bool _hasProgramStarted;

    /// <summary>The attempt's workspace, which is created on disk only if needed.</summary>
    internal Workspace Workspace { get; } = new(fabric.Folders, order, fabric.BeginUse());

    /// <summary>The external job of an earlier attempt of the same activity on this agent, if any.</summary>
    internal EarlierJobs.Job? Earlier { get; set; }

    /// <summary>
    /// Whether that job may still be running, because the plugin could not cancel it or detached from it again.
    /// </summary>
    internal bool IsEarlierLeft { get; private set; }

    /// <summary>
    /// That job's workspace, if it ended with some map elements complete. The plugin reuses their results.
    /// </summary>
    internal string? EndedElements { get; private set; }

    /// <summary>Whether the plugin may leave its external job running when canceled.</summary>
    internal bool MayLeave { get; set; }

    /// <summary>Whether the plugin left its job running.</summary>
    internal bool HasLeft { get; private set; }

    /// <summary>Whether the plugin reported success, which implies that no external job remains.</summary>
    internal bool IsDone { get; private set; }

    /// <summary>What its result depends on outside the campaign, or null.</summary>
    internal Provenance? Provenance => _digests.Provenance;

    /// <summary>The checkpoint that it saved last, or null.</summary>
    internal SavedCheckpoint? Checkpoint => _checkpointer?.Latest;

    /// <summary>Runs the attempt.</summary>
    /// <param name="advance">Receives state changes and progress.</param>
    /// <param name="interruption">Cancels staging and the program, but not the storing of outputs.</param>
    /// <param name="cancellationToken">Cancels everything.</param>
    /// <exception cref="OperationCanceledException">The attempt was canceled and has stopped.</exception>
    internal async ValueTask<ActivityOutcome> RunAsync(
        Func<ActivityState, string, ValueTask> advance,
        CancellationToken interruption,
        CancellationToken cancellationToken)
    {
        if (order.Reuse is { } candidate)
        {
            return await resume.Checker.CheckAsync(
                Workspace, candidate, () => advance(ActivityState.StagingIn, ""), cancellationToken);
        }

        if (plugins.Find(order.Spec.Plugin) is not { } plugin)
        {
            return Failed(ErrorCode.PluginRefused, $"agent '{agent}' has no plugin '{order.Spec.Plugin}'");
        }

        _progress = new RunProgress(advance, plugin.WaitsElsewhere, time, cancellationToken);
        try
        {
            (bool isAttached, ActivityOutcome? ended) = Earlier is null
                ? (false, null) : await AttachAsync(plugin, Earlier, interruption);
            if (!isAttached)
            {
                ended = await TraceAsync("materialise", () => StageAsync(plugin, advance, interruption))
                    ?? await ReuseAsync(cancellationToken)
                    ?? await TraceAsync("execute", () => ExecuteAsync(plugin, advance, interruption));
            }

            return ended ?? (await TraceAsync("keep", async () => await KeepAsync(cancellationToken)))!;
        }
        catch (SwarmException failure)
        {
            return Failed(failure.Code, failure.Message);
        }
        catch (IOException failure)
        {
            SwarmException told = DiskFailure.Of(failure, Workspace.Root);
            return Failed(told.Code, told.Message);
        }
        catch (UnauthorizedAccessException refused)
        {
            return Failed(
                ErrorCode.TransferFailed,
                $"the agent's user lacks a permission below '{fabric.Folders.Root}': "
                + Printable.Of(refused.Message, MaxReasonLength));
        }
        finally
        {
            await _progress.EndAsync();
        }
    }

    /// <summary>Saves the checkpoint of an attempt that was interrupted.</summary>
    /// <param name="outcome">How the attempt ended.</param>
    /// <param name="isStopping">Whether the agent's process is ending.</param>
    /// <returns>The outcome, with whether a checkpoint was saved in its message.</returns>
    internal async ValueTask<ActivityOutcome> SaveCheckpointAsync(ActivityOutcome outcome, bool isStopping)
    {
        if (_checkpointer is null || !_hasProgramStarted || outcome is not
            (ActivityOutcome.Released { Code: ErrorCode.Draining }
                or ActivityOutcome.Failed { Code: ErrorCode.TimedOut or ErrorCode.JobLost }))
        {
            return outcome;
        }

        string note = await _checkpointer.SaveLastAsync(CheckpointFilesOf(Workspace), isStopping) is { } problem
            ? $"; no checkpoint was saved at its end: {problem}" : "; its checkpoint was saved";
        return outcome switch
        {
            ActivityOutcome.Failed failed => failed with { Message = FailureMessage.AfterCause(failed.Message, note) },
            ActivityOutcome.Released released => released with { Message = released.Message + note },
            _ => outcome,
        };
    }

    private CheckpointFiles CheckpointFilesOf(Workspace workspace, Travel? travel = null) =>
        fabric.CheckpointFilesFor(
            workspace, order.Spec.Checkpoint!.Paths, travel ?? new Travel(() => ValueTask.CompletedTask));

    private void UseDigests(StagedDigests digests)
    {
        _digests = digests;
        if (order.Spec.Checkpoint is not null && digests.AllInputs is { } inputs)
        {
            _checkpointer = new Checkpointer(order, inputs, fabric.ReplicatorFor(resume.Peers), time, logger);
            fabric.CollectGarbage();
        }
    }

    private async ValueTask<PluginOutcome?> RunPluginAsync(
        IActivityPlugin plugin,
        ActivityContext context,
        Workspace workspace,
        string? handle,
        CancellationToken cancellationToken)
    {
        _hasProgramStarted = true;
        if (_checkpointer is null)
        {
            return await PluginCall.RunInTimeAsync(plugin, context, _progress, handle, cancellationToken);
        }

        using CancellationTokenSource running = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task saving =
            _checkpointer.SavePeriodicallyAsync(CheckpointFilesOf(workspace), _progress.Repeat, running.Token);
        try
        {
            return await PluginCall.RunInTimeAsync(plugin, context, _progress, handle, cancellationToken);
        }
        finally
        {
            await running.CancelAsync();
            await saving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await (saving.IsFaulted ? saving : Task.CompletedTask);
        }
    }

    private async ValueTask<ActivityOutcome?> TraceAsync(string name, Func<ValueTask<ActivityOutcome?>> stage)
    {
        using SwarmTelemetry.Span span = SwarmTelemetry.Stage(name, order);
        try
        {
            ActivityOutcome? ended = await stage();
            if (ended is ActivityOutcome.Failed failed)
            {
                span.Fail(failed.Code, failed.Message);
            }

            return ended;
        }
        catch (SwarmException failure)
        {
            span.Fail(failure.Code, failure.Message);
            throw;
        }
    }

    private async ValueTask<ActivityOutcome?> StageAsync(
        IActivityPlugin plugin, Func<ActivityState, string, ValueTask> advance, CancellationToken cancellationToken)
    {
        ActivitySpec spec = order.Spec;
        if (spec.Inputs.Count > 0 || spec.Outputs.Count > 0 || plugin.NeedsFolder(spec)
            || spec.Checkpoint is not null)
        {
            Workspace.Create();
            Workspace.Sharing = await mounts.SharingOfAsync(plugin, spec, cancellationToken);
            long start = time.GetTimestamp();
            _staging = await fabric.MaterialiseAsync(
                Workspace, () => advance(ActivityState.StagingIn, ""), cancellationToken);
            _figures = _figures with { StagedBytes = _staging.StagedBytes, StagingMicros = MicrosSince(start) };
            if (_staging.Ended is { } ended)
            {
                return ended is ActivityOutcome.Failed failed ? failed with { Figures = _figures } : ended;
            }
        }

        UseDigests(await StagedDigests.OfAsync(spec, _staging.Plans, resume.Digests, cancellationToken));
        if (_checkpointer is not null)
        {
            long start = time.GetTimestamp();
            Travel travel = new(() => advance(ActivityState.StagingIn, ""));
            _startNote = await _checkpointer.RestoreAsync(CheckpointFilesOf(Workspace, travel), cancellationToken);
            _figures = _figures with
            {
                StagedBytes = _figures.StagedBytes + travel.Bytes,
                StagingMicros = _figures.StagingMicros + MicrosSince(start),
            };
        }

        return null;
    }

    private async ValueTask<ActivityOutcome?> ExecuteAsync(
        IActivityPlugin plugin, Func<ActivityState, string, ValueTask> advance, CancellationToken cancellationToken)
    {
        await using AttemptPrograms programs = ProgramsOf(Workspace, plugin);
        await using LogCap? cap = CapOf(Workspace, plugin);
        if (await programs.EncloseAsync(_staging.Inputs, cancellationToken) is { } refusal)
        {
            return Failed(refusal.Code, refusal.Message);
        }

        ActivityContext context = ContextOf(Workspace, _staging.Inputs, programs);
        PluginOutcome outcome = await PluginCall.PrepareAsync(plugin, context, cancellationToken);
        if (!outcome.IsDone)
        {
            return Failed(outcome.Code, outcome.Message);
        }

        await advance(plugin.WaitsElsewhere ? ActivityState.StagingIn : ActivityState.Running, _startNote);
        _progress.Restart();
        outcome = (await RunPluginAsync(plugin, context, Workspace, null, cancellationToken))!;
        return Judge(outcome, programs);
    }

    // Reattaches to an earlier attempt's job in its workspace, which this attempt takes over when the job ends. A job
    // that cannot be resumed is canceled before the rerun, so that two never run at once.
    private async ValueTask<(bool IsAttached, ActivityOutcome? Ended)> AttachAsync(
        IActivityPlugin plugin, EarlierJobs.Job earlier, CancellationToken cancellationToken)
    {
        PluginOutcome? outcome = null;
        await using AttemptPrograms programs = ProgramsOf(Workspace, plugin);
        await using LogCap? cap = CapOf(Workspace, plugin);
        Workspace old = new(fabric.Folders, order with { Attempt = earlier.Attempt }, Workspace.InUse);

        // An external job already has its sandbox or container.
        if (earlier.Run.Fits(order)
            && (plugin.WaitsElsewhere || await programs.EncloseAsync([], cancellationToken) is null))
        {
            FileCalls.TryLink(old.OutputLog, Workspace.OutputLog);
            FileCalls.TryLink(old.ErrorLog, Workspace.ErrorLog);
            ActivityContext context = ContextOf(old, [], programs);
            UseDigests(StagedDigests.Read(old.Root));
            bool isLost = false;
            try
            {
                outcome = await RunPluginAsync(plugin, context, old, earlier.Run.Handle, cancellationToken);
                isLost = outcome is null;
            }
            finally
            {
                IsEarlierLeft = HasLeft;
                if (!isLost && !HasLeft)
                {
                    Workspace.TakeOver(old);
                }
            }
        }

        if (outcome is null)
        {
            if (await PluginCall.AbandonAsync(plugin, earlier.Run.Handle, time) is { } why)
            {
                IsEarlierLeft = true;
                return (true, Failed(
                    ErrorCode.JobLost, $"the job of attempt {earlier.Attempt} may still be running: {why}"));
            }

            if (old.HasElements)
            {
                EndedElements = earlier.Folder;
                RememberedRun.Forget(earlier.Folder);
            }
            else
            {
                FolderRemoval.Remove(earlier.Folder);
            }

            _hasProgramStarted = false;
            return (false, null);
        }

        return (true, Judge(outcome, programs));
    }

    private AttemptPrograms ProgramsOf(Workspace workspace, IActivityPlugin plugin) =>
        new(processes, mounts, workspace, [.. hiddenPaths, fabric.Folders.Root])
        {
            IsElsewhere = plugin.WaitsElsewhere,
            IsEnclosedElsewhere = plugin.EnclosesElsewhere,
            AreTalking = plugin.ProgramsTalk,
            Threads = plugin.ThreadsPerProgram(workspace.Order.Spec),
        };

    private LogCap? CapOf(Workspace workspace, IActivityPlugin plugin) => plugin.WaitsElsewhere
        ? new LogCap(processes.Options.MaxLogBytes, time, workspace.OutputLog, workspace.ErrorLog) : null;

    private ActivityContext ContextOf(
        Workspace workspace, IReadOnlyList<StagedInput> inputs, AttemptPrograms programs)
    {
        ArgumentExpansion expansion = new(workspace, inputs);
        (Enclosure? enclosure, IReadOnlyDictionary<string, string> variables) =
            programs.EncloseElsewhere(environment.Of(workspace, programs.Threads, programs.GpuVariables));
        return new ActivityContext
        {
            Id = order.Activity,
            Attempt = workspace.Order.Attempt,
            Spec = CommonOptions.Without(programs.IsElsewhere ? AttemptLimits.ForJob(order) : order.Spec),
            Arguments = [.. order.Spec.Arguments.Select(expansion.Expand)],
            Folder = workspace.Root,
            WorkingDirectory = workspace.WorkingDir,
            Inputs = inputs,
            InputsKey = _staging.Key,
            OutputPaths = [.. workspace.Outputs.Select(place => place.WorkPath)],
            Environment = variables,
            Enclosure = enclosure,
            StandardInputPath = programs.StandardInputPath,
            OutputLogPath = workspace.OutputLog,
            ErrorLogPath = workspace.ErrorLog,
            Processes = programs,
            HasNetwork = !programs.IsSandboxed,
            Time = time,
            Progress = _progress,
            RememberAsync = (handle, _) =>
            {
                Remember(workspace.Root, handle);
                return ValueTask.CompletedTask;
            },
            TryLeaveRunning = () => HasLeft = MayLeave,
        };
    }

    private void Remember(string folder, string handle)
    {
        if (handle.Length > 0)
        {
            RememberedRun.Write(folder, order, handle);
            if (_digests != StagedDigests.None)
            {
                _digests.Write(folder);
            }
        }
        else
        {
            RememberedRun.Forget(folder);
        }
    }

    private ActivityOutcome.Failed? Judge(PluginOutcome outcome, AttemptPrograms programs)
    {
        outcome = programs.Explain(outcome);
        _figures = _figures with
        {
            RunMicros = MicrosSince(_progress.Since),
            Usage = programs.Usage.Plus(outcome.Usage),
        };
        IsDone = outcome.IsDone;
        return IsDone ? null : Failed(
            Cause(outcome),
            AttemptLimits.Explain(AttemptLimits.ForJob(order), outcome.Code, outcome.Message, _figures.Usage));
    }

    // Reclassifies a failure as a full disk, which is not the program's fault and may not recur on another agent. If
    // space has been freed since, only the program's error output shows it.
    private ErrorCode Cause(PluginOutcome outcome) =>
        outcome.Code is ErrorCode.ExitCode or ErrorCode.Signal
            && Workspace.IsCreated
            && (DiskFailure.IsOutOfRoom(Workspace.Root) || DiskFailure.IsNamedIn(outcome.Message))
            ? ErrorCode.DiskFull
            : outcome.Code;

    private async ValueTask<ActivityOutcome?> ReuseAsync(CancellationToken cancellationToken) =>
        await fabric.KeepAgainAsync(Workspace, cancellationToken) is { } before
            ? new ActivityOutcome.Succeeded(before, _figures with { IsReused = true }) : null;

    private async ValueTask<ActivityOutcome> KeepAsync(CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        OutputManifest manifest = await fabric.KeepAsync(Workspace, cancellationToken);
        _figures = _figures with { KeepMicros = MicrosSince(start) };
        if (processes.Limits.WhyTooMuch(manifest.TotalBytes) is { } tooMuch)
        {
            return Failed(ErrorCode.OutputRejected, tooMuch);
        }

        return new ActivityOutcome.Succeeded(manifest, _figures);
    }

    private ActivityOutcome.Failed Failed(ErrorCode code, string message) => new(code, message, _figures);

    private long MicrosSince(long start) => (long)time.GetElapsedTime(start).TotalMicroseconds;
}
