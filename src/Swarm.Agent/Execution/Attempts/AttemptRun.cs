using System.Text;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Agent.Telemetry;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Plugins;
using Swarm.Plugins.Batch;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>
/// Runs one attempt: creates the workspace, stages the inputs, calls the plugin, and collects and publishes the
/// outputs. Every failure becomes an outcome.
/// </summary>
internal sealed class AttemptRun(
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
    private const int MaxWarningLength = 400;
    private const string EnvironmentFile = "environment";

    private static readonly TimeSpan s_lastFetchLimit = TimeSpan.FromMinutes(5);

    private RunFigures _figures = RunFigures.None;
    private Provenance? _generatedFrom;
    private StagingResult _staging = StagingResult.Empty;
    private RunProgress _progress = null!;
    private StagedDigests _digests = StagedDigests.None;
    private Checkpointer? _checkpointer;
    private ResolvedEnvironment _software = ResolvedEnvironment.None;
    private AttemptSecrets _secrets = AttemptSecrets.None;
    private string _startNote = "";
    private string _inputWarning = "";
    private (string OfPlugin, string OfPrograms) _warnings = ("", "");
    private bool _hasProgramStarted;

    /// <summary>The attempt's workspace, which is created on disk only if needed.</summary>
    internal Workspace Workspace { get; } = new(fabric.Folders, order, fabric.BeginPinScope());

    /// <summary>The external job of an earlier attempt of the same activity on this agent, if any.</summary>
    internal DetachedJobs.Job? DetachedJob { get; set; }

    /// <summary>
    /// Whether that job may still be running, because the plugin could not cancel it or detached from it again.
    /// </summary>
    internal bool IsDetachedJobRunning { get; private set; }

    /// <summary>
    /// That job's workspace, if it ended with some map elements complete. The plugin reuses their results.
    /// </summary>
    internal string? EndedElements { get; private set; }

    /// <summary>Whether the plugin may leave its external job running when canceled.</summary>
    internal bool MayDetach { get; set; }

    /// <summary>Whether the plugin left its job running.</summary>
    internal bool HasDetached { get; private set; }

    /// <summary>Whether the plugin reported success, which implies that no external job remains.</summary>
    internal bool IsDone { get; private set; }

    /// <summary>What its result depends on outside the campaign, or null.</summary>
    internal Provenance? Provenance => _generatedFrom ?? _digests.Provenance;

    /// <summary>What it found, if it is a generator that succeeded.</summary>
    internal ExpansionResult? Generated { get; private set; }

    /// <summary>What it has changed at its destinations; null if nothing.</summary>
    internal Publication? Publication { get; private set; }

    /// <summary>Finds the generated activities that no agent may run.</summary>
    internal required Func<IEnumerable<ActivitySpec>, CancellationToken, Task<CampaignProblem[]>> CheckGenerated
    {
        get;
        init;
    }

    /// <summary>Whether another agent could run the activity and has not failed at it yet.</summary>
    internal required Func<CancellationToken, Task<bool>> HasUntriedAgent { get; init; }

    /// <summary>Provides its modules, conda environment and registry image.</summary>
    internal required EnvironmentResolver Software { get; init; }

    /// <summary>Compares its destinations with those of other agents' activities; null if there are none.</summary>
    internal DestinationGuard? Destinations { get; init; }

    /// <summary>The fetch that began while it waited for resources, with its bytes; null for none.</summary>
    internal Task<long>? Prefetched { get; init; }

    /// <summary>The worker that starts its programs; null if the agent does.</summary>
    internal IWorkerLease? Worker { get; init; }

    /// <summary>The checkpoint that it saved last, or null.</summary>
    internal SavedCheckpoint? Checkpoint => _checkpointer?.Latest;

    /// <inheritdoc cref="Checkpointer.SavedAt"/>
    internal long? SavedAt => _checkpointer?.SavedAt;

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
        ActivityOutcome outcome = await ProduceAsync(advance, interruption, cancellationToken);
        if (outcome is ActivityOutcome.Failed && Worker?.Fault is { } fault)
        {
            string message = _secrets.Mask($"worker {order.Worker}: {fault.Message}");
            return fault.Code == ErrorCode.JobLost
                ? new ActivityOutcome.Released(fault.Code, message) : Failed(fault.Code, message);
        }

        if (outcome is ActivityOutcome.Failed failed && _hasProgramStarted)
        {
            return FailedLogs.Keep(failed, Workspace, _secrets, processes.Options.MaxLogBytes);
        }

        return outcome is ActivityOutcome.Succeeded succeeded
            ? await PublishAsync(succeeded, cancellationToken) : outcome;
    }

    private async ValueTask<ActivityOutcome> PublishAsync(
        ActivityOutcome.Succeeded succeeded, CancellationToken cancellationToken)
    {
        try
        {
            if (succeeded.Figures.IsReused && Workspace.Published.Count > 0)
            {
                await ClaimAsync(succeeded.Outputs, cancellationToken);
            }

            Publication = await fabric.PublishAsync(Workspace, cancellationToken);
            if (Publication is not null && Destinations is not null)
            {
                await Destinations.CheckReplacedAsync(order, succeeded.Outputs, Publication, cancellationToken);
            }

            return succeeded;
        }
        catch (OperationCanceledException)
        {
            Publication?.Withdraw();
            throw;
        }
        catch (SwarmException failure)
        {
            Publication?.Withdraw();

            // A reuse check that fails makes the activity run, which reports the failure if it persists.
            return new ActivityOutcome.Failed(failure.Code, failure.Message, succeeded.Figures);
        }
    }

    private async Task ClaimAsync(OutputManifest outputs, CancellationToken cancellationToken)
    {
        if (Destinations is not null)
        {
            ActivityState state = _hasProgramStarted ? ActivityState.Running : ActivityState.StagingIn;
            Workspace.Superseded = await Destinations.ClaimAsync(order, outputs, state, cancellationToken);
        }
    }

    private async ValueTask<ActivityOutcome> ProduceAsync(
        Func<ActivityState, string, ValueTask> advance,
        CancellationToken interruption,
        CancellationToken cancellationToken)
    {
        if (order.Reuse is { } candidate)
        {
            return await resume.Checker.CheckAsync(
                Workspace, candidate, () => advance(ActivityState.StagingIn, ""), cancellationToken);
        }

        if (order.Worker is not null && Worker is null)
        {
            return new ActivityOutcome.Released(ErrorCode.JobLost, $"worker {order.Worker}: it has left");
        }

        if (plugins.Find(order.Spec.Plugin) is not { } plugin)
        {
            return Failed(ErrorCode.PluginRefused, $"agent '{agent}' has no plugin '{order.Spec.Plugin}'");
        }

        _progress = new RunProgress(
            (state, note) => advance(state, _secrets.Mask(note)), plugin.WaitsElsewhere, time, cancellationToken);
        try
        {
            if (order.Spec is { Expansion: not null }
                or { Plugin: Expansion.Plugin, Arguments: [Expansion.Gather] or [Expansion.Gather, Expansion.InOrder] })
            {
                return plugin.Check(order.Spec) is [var problem, ..]
                    ? Failed(ErrorCode.PluginRefused, problem)
                    : await ExpandAsync(advance, cancellationToken);
            }

            (bool isAttached, ActivityOutcome? ended) = DetachedJob is null
                ? (false, null) : await AttachAsync(plugin, DetachedJob, interruption);
            if (!isAttached)
            {
                ended = await TraceAsync("materialise", () => StageAsync(plugin, advance, interruption))
                    ?? await ReuseAsync(cancellationToken)
                    ?? await TraceAsync("execute", () => ExecuteAsync(plugin, advance, interruption));
            }

            ended ??= order.Spec.Inputs.Any(one => one.IsReadOnly) ? await CheckInputsAsync(cancellationToken) : null;
            return ended ?? (await TraceAsync("keep", async () => await CollectOutputsAsync(cancellationToken)))!;
        }
        catch (SwarmException failure)
        {
            return Failed(failure.Code, failure.Message);
        }
        catch (IOException failure)
        {
            SwarmException error = DiskFailure.Of(failure, Workspace.Root);
            return Failed(error.Code, error.Message);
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
            Workspace.DropPrefixes();
            await fabric.SharedInputs.EndAsync(Workspace, HasDetached);
            await _progress.EndAsync();
        }
    }

    /// <summary>Saves the checkpoint of an attempt that was interrupted.</summary>
    /// <param name="outcome">How the attempt ended.</param>
    /// <param name="isStopping">Whether the agent's process is ending.</param>
    /// <returns>The outcome, with whether a checkpoint was saved in its message.</returns>
    internal async ValueTask<ActivityOutcome> SaveCheckpointAsync(ActivityOutcome outcome, bool isStopping)
    {
        if (_checkpointer is null || !_hasProgramStarted || Worker is { IsFinished: false } || outcome is not
            (ActivityOutcome.Released { Code: ErrorCode.Draining or ErrorCode.JobLost }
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

    private CheckpointFiles CheckpointFilesOf(Workspace workspace, TransferTracker? transfers = null) =>
        fabric.CheckpointFilesFor(
            workspace, order.Spec.Checkpoint!.Paths, transfers ?? new TransferTracker(() => ValueTask.CompletedTask));

    private void UseDigests(StagedDigests digests)
    {
        _digests = digests;
        if (order.Spec.Checkpoint is not null && digests.AllInputs is { } inputs)
        {
            _checkpointer = new Checkpointer(order, inputs, fabric.ReplicatorFor(resume.Peers), time, logger)
            {
                Worker = Worker,
            };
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
        TimeSpan wait = LateOutputs.LimitFor(processes.Options, fabric.Folders);
        bool isWrittenElsewhere = plugin.WaitsElsewhere || Worker is { IsShared: true };
        LateOutputs? late = isWrittenElsewhere && (wait > TimeSpan.Zero || fabric.Folders.FileSystem.MayBeShared)
            ? new LateOutputs(workspace, time) : null;
        try
        {
            PluginOutcome? outcome =
                await RunAndFollowAsync(plugin, context, workspace, handle, cancellationToken);
            await (Worker?.FinishAsync(outcome is { IsDone: true }, cancellationToken) ?? Task.CompletedTask);
            await (late?.WaitAsync(
                wait,
                outcome is { IsDone: true },
                name => _progress.Report(new ActivityProgress($"its job has ended; waiting for '{name}' to appear")),
                cancellationToken) ?? Task.CompletedTask);
            return outcome;
        }
        catch (OperationCanceledException) when (!HasDetached)
        {
            // Its last checkpoint and its logs are still read.
            await FinishInterruptedAsync();
            late?.Refresh();
            throw;
        }
        catch (SwarmException) when (Worker is { IsFinished: true })
        {
            late?.Refresh();
            throw;
        }
        finally
        {
            if (plugin.WaitsElsewhere && !HasDetached)
            {
                _secrets.EndJob(workspace, Workspace);
            }
        }
    }

    private async Task FinishInterruptedAsync()
    {
        if (Worker is not null && (_checkpointer is not null || Worker.IsShared))
        {
            using CancellationTokenSource limit = new(s_lastFetchLimit, time);
            await Worker.FinishAsync(hasSucceeded: false, limit.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private async ValueTask<PluginOutcome?> RunAndFollowAsync(
        IActivityPlugin plugin,
        ActivityContext context,
        Workspace workspace,
        string? handle,
        CancellationToken cancellationToken)
    {
        // On a shared file system, a reader makes the writer flush its cache.
        bool hashesEarly = workspace == Workspace && order.Spec.Outputs.Count + order.Spec.OutputPatterns.Count > 0
            && !plugin.WaitsElsewhere && Worker is null && !fabric.Folders.FileSystem.MayBeShared;
        if (_checkpointer is null && !hashesEarly)
        {
            return await PluginCall.RunInTimeAsync(plugin, context, _progress, handle, cancellationToken);
        }

        using CancellationTokenSource running = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task following = Task.WhenAll(
            _checkpointer?.SavePeriodicallyAsync(CheckpointFilesOf(workspace), _progress.Repeat, running.Token)
                ?? Task.CompletedTask,
            hashesEarly ? new GrowingOutputs(workspace).FollowAsync(time, running.Token) : Task.CompletedTask);
        try
        {
            return await PluginCall.RunInTimeAsync(plugin, context, _progress, handle, cancellationToken);
        }
        finally
        {
            await running.CancelAsync();
            await following.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            await (following.IsFaulted ? following : Task.CompletedTask);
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
        if (EnvironmentRules.ProblemsOf(spec, plugin).FirstOrDefault() is { } problem)
        {
            return Failed(ErrorCode.PluginRefused, problem);
        }

        _secrets = AttemptSecrets.Of(order, processes.Options);
        if (spec.Inputs.Count > 0 || spec.Outputs.Count > 0 || plugin.NeedsFolder(spec)
            || spec.Checkpoint is not null || EnvironmentOptions.AreUsedBy(spec))
        {
            Workspace.Create();
            fabric.CheckDestinations(Workspace);
            Workspace.Sharing = await mounts.SharingOfAsync(plugin, spec, Worker?.IsShared, cancellationToken);
            long start = time.GetTimestamp();
            await (Prefetched is { IsCompleted: false } ? advance(ActivityState.StagingIn, "") : default);
            long prefetchedBytes = Prefetched is null ? 0 : await Prefetched.WaitAsync(cancellationToken);
            _staging = await fabric.MaterialiseAsync(
                Workspace, () => advance(ActivityState.StagingIn, ""), cancellationToken);
            _figures = _figures with
            {
                StagedBytes = prefetchedBytes + _staging.StagedBytes,
                StagingMicros = MicrosSince(start),
            };
            if (_staging is { Ended: ActivityOutcome.Failed here, FinalCode: { } final }
                && !await HasUntriedAgent(cancellationToken))
            {
                return Failed(final, here.Message);
            }

            if (_staging.Ended is { } ended)
            {
                return ended is ActivityOutcome.Failed failed ? failed with { Figures = _figures } : ended;
            }
        }

        await (EnvironmentOptions.AreUsedBy(spec) ? ResolveEnvironmentAsync(advance, cancellationToken) : default);
        UseDigests(
            await StagedDigests.OfAsync(spec, _staging.Plans, resume.Digests, _software.Identity, cancellationToken));
        if (_checkpointer is not null)
        {
            long start = time.GetTimestamp();
            TransferTracker transfers = new(() => advance(ActivityState.StagingIn, ""));
            _startNote = await _checkpointer.RestoreAsync(CheckpointFilesOf(Workspace, transfers), cancellationToken);
            _figures = _figures with
            {
                StagedBytes = _figures.StagedBytes + transfers.Bytes,
                StagingMicros = _figures.StagingMicros + MicrosSince(start),
            };
        }

        return null;
    }

    private async ValueTask ResolveEnvironmentAsync(
        Func<ActivityState, string, ValueTask> advance, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        _software = await Software.ResolveAsync(
            Workspace, note => advance(ActivityState.StagingIn, note), cancellationToken);
        _figures = _figures with
        {
            StagingMicros = _figures.StagingMicros + MicrosSince(start),
            Environment = _software.Description,
        };

        // The cache is shared by all owners, but the same name may be another secret for each.
        if (Workspace.ReuseKey is { } key)
        {
            Workspace.ReuseKey = Digest.Of(
                Encoding.UTF8.GetBytes($"{key} {_software.Identity} {(_secrets.IsEmpty ? "" : order.Owner.Name)}"));
        }
    }

    private async ValueTask<StagedInput?> StageImageAsync(
        Func<ActivityState, string, ValueTask> advance, CancellationToken cancellationToken)
    {
        if (_software.Image is not { } image)
        {
            return null;
        }

        long start = time.GetTimestamp();
        (StagedInput archive, long bytes) = await Software.StageImageAsync(
            image,
            Workspace,
            Path.Combine(Workspace.Root, AttemptPrograms.ImageFile),
            note => advance(ActivityState.StagingIn, note),
            cancellationToken);
        _figures = _figures with
        {
            StagedBytes = _figures.StagedBytes + bytes,
            StagingMicros = _figures.StagingMicros + MicrosSince(start),
        };
        return archive;
    }

    private async ValueTask<ActivityOutcome?> ExecuteAsync(
        IActivityPlugin plugin, Func<ActivityState, string, ValueTask> advance, CancellationToken cancellationToken)
    {
        StagedInput? image = await StageImageAsync(advance, cancellationToken);
        await using IAttemptPrograms programs =
            Worker is null ? ProgramsOf(Workspace, plugin, _secrets, image) : ProgramsOn(Worker, image);
        await using LogTruncator? cap = CapOf(Workspace, plugin);
        if (await programs.EncloseAsync(_staging.Inputs, cancellationToken) is { } refusal)
        {
            return Failed(refusal.Code, refusal.Message);
        }

        ActivityContext context = ContextOf(plugin, Workspace, _staging.Inputs, programs);
        PluginOutcome outcome = await PluginCall.PrepareAsync(plugin, context, cancellationToken);
        if (!outcome.IsDone)
        {
            return Failed(outcome.Code, _secrets.Mask(outcome.Message));
        }

        await advance(plugin.WaitsElsewhere ? ActivityState.StagingIn : ActivityState.Running, _startNote);
        _progress.Restart();
        if (plugin.WaitsElsewhere)
        {
            SharedInputs.Save(Workspace);
            _secrets.BeginJob(Workspace);
        }

        outcome = (await RunPluginAsync(plugin, context, Workspace, null, cancellationToken))!;
        return programs.Interruption is { } why
            ? new ActivityOutcome.Released(ErrorCode.JobLost, $"agent '{agent}': {why}") : Evaluate(outcome, programs);
    }

    // Reattaches to an earlier attempt's job in its workspace, which this attempt takes over when the job ends. A job
    // that cannot be resumed is canceled before the rerun, so that two never run at once.
    private async ValueTask<(bool IsAttached, ActivityOutcome? Ended)> AttachAsync(
        IActivityPlugin plugin, DetachedJobs.Job detached, CancellationToken cancellationToken)
    {
        PluginOutcome? outcome = null;
        Workspace old = new(fabric.Folders, order with { Attempt = detached.Attempt }, Workspace.Pins);

        // A job already has its secrets, which are needed here only to mask its output.
        _secrets = plugin.WaitsElsewhere ? AttemptSecrets.OfJob(old) : AttemptSecrets.Of(order, processes.Options);
        await using AttemptPrograms programs =
            ProgramsOf(Workspace, plugin, plugin.WaitsElsewhere ? AttemptSecrets.None : _secrets, null);
        await using LogTruncator? cap = CapOf(_secrets.IsEmpty ? Workspace : old, plugin);

        // An external job already has its sandbox or container.
        if (detached.Run.Matches(order)
            && (plugin.WaitsElsewhere || await programs.EncloseAsync([], cancellationToken) is null))
        {
            FileCalls.TryLink(old.OutputLog, Workspace.OutputLog);
            FileCalls.TryLink(old.ErrorLog, Workspace.ErrorLog);
            ActivityContext context = ContextOf(plugin, old, [], programs);
            UseDigests(StagedDigests.Read(old.Root));
            string resolved = Path.Combine(old.Root, EnvironmentFile);
            _figures = _figures with
            {
                Environment = File.Exists(resolved) ? await File.ReadAllTextAsync(resolved, cancellationToken) : "",
            };
            bool isLost = false;
            try
            {
                fabric.SharedInputs.Resume(old);
                outcome = await RunPluginAsync(plugin, context, old, detached.Run.Handle, cancellationToken);
                isLost = outcome is null;
            }
            finally
            {
                IsDetachedJobRunning = HasDetached;
                if (!isLost && !HasDetached)
                {
                    // A job that was still queued had no logs to link.
                    FileCalls.TryLink(old.OutputLog, Workspace.OutputLog);
                    FileCalls.TryLink(old.ErrorLog, Workspace.ErrorLog);
                    Workspace.TakeOver(old);
                }
                else
                {
                    await fabric.SharedInputs.EndAsync(old, HasDetached);
                }
            }
        }

        if (outcome is null)
        {
            if (await PluginCall.AbandonAsync(plugin, detached.Run.Handle, time) is { } why)
            {
                IsDetachedJobRunning = true;
                return (true, Failed(
                    ErrorCode.JobLost, $"the job of attempt {detached.Attempt} may still be running: {why}"));
            }

            if (old.HasElements)
            {
                EndedElements = detached.Folder;
                SavedJobHandle.Delete(detached.Folder);
            }
            else
            {
                FolderRemoval.Remove(detached.Folder);
            }

            _hasProgramStarted = false;
            return (false, null);
        }

        return (true, Evaluate(outcome, programs));
    }

    private AttemptPrograms ProgramsOf(
        Workspace workspace, IActivityPlugin plugin, AttemptSecrets secrets, StagedInput? pulledImage) =>
        new(processes, mounts, workspace, [.. hiddenPaths, fabric.Folders.Root])
        {
            IsExternal = plugin.WaitsElsewhere,
            IsExternallyEnclosed = plugin.EnclosesElsewhere,
            NeedsNetwork = plugin.ProgramsTalk,
            Secrets = secrets,
            PulledImage = pulledImage,
            CondaFolder = _software.CondaFolder,
        };

    private IAttemptPrograms ProgramsOn(IWorkerLease worker, StagedInput? image)
    {
        _figures = _figures.OnWorker(order.Worker!);
        _startNote = $"worker {order.Worker}{(_startNote.Length > 0 ? ", " : "")}{_startNote}";
        IEnumerable<PlannedFile> inputs = _staging.Plans.SelectMany(files => files);
        return worker.Open(new RemoteSetup(
            Workspace, [.. hiddenPaths, fabric.Folders.Root], inputs, _secrets, image, _software.CondaFolder));
    }

    private LogTruncator? CapOf(Workspace workspace, IActivityPlugin plugin) =>
        plugin.WaitsElsewhere && AttemptSecrets.JobLogsOf(workspace) is var (output, error)
            ? new LogTruncator(processes.Options.MaxLogBytes, time, output, error) : null;

    private ActivityContext ContextOf(
        IActivityPlugin plugin, Workspace workspace, IReadOnlyList<StagedInput> inputs, IAttemptPrograms programs)
    {
        int threads = plugin.ThreadsPerProgram(workspace.Order.Spec);
        ArgumentExpansion expansion = new(workspace, inputs);
        (Enclosure? enclosure, IReadOnlyDictionary<string, string> variables) = programs.EncloseExternal(
            environment.Of(workspace, threads, programs.GpuVariables, _software.Variables));
        (string outputLog, string errorLog) =
            programs.IsExternal ? AttemptSecrets.JobLogsOf(workspace) : (workspace.OutputLog, workspace.ErrorLog);
        return new ActivityContext
        {
            Id = order.Activity,
            Attempt = workspace.Order.Attempt,
            Spec = CommonOptions.Without(programs.IsExternal ? AttemptLimits.ForJob(order) : order.Spec),
            Arguments = [.. order.Spec.Arguments.Select(expansion.Expand)],
            Folder = workspace.Root,
            WorkingDirectory = workspace.WorkingDir,
            Inputs = inputs,
            InputsKey = _staging.Key,
            OutputPaths = [.. workspace.Outputs.Select(place => place.WorkPath)],
            Environment = variables,
            Enclosure = enclosure,
            StandardInputPath = programs.StandardInputPath,
            OutputLogPath = outputLog,
            ErrorLogPath = errorLog,
            MaxLogBytes = processes.Options.MaxLogBytes,
            HasOwnPath = _software.Variables.Count > 0,
            DelegatedKey = order is { Spec.Delegated.Activity: var origin, Owner.Site: not null }
                ? $"@{Digest.Of(Encoding.UTF8.GetBytes($"{order.Owner.Name} {origin}")).ToString()[^32..]}" : null,
            Processes = programs,
            HasNetwork = !programs.IsSandboxed,
            Time = time,
            Progress = _progress,
            RememberAsync = (handle, _) =>
            {
                SaveJobHandle(workspace.Root, handle);
                return ValueTask.CompletedTask;
            },
            TryLeaveRunning = () => HasDetached = MayDetach,
        };
    }

    private void SaveJobHandle(string folder, string handle)
    {
        if (handle.Length > 0)
        {
            SavedJobHandle.Write(folder, order, handle);
            if (_digests != StagedDigests.None)
            {
                _digests.Write(folder);
            }

            if (_software.Description.Length > 0)
            {
                File.WriteAllText(Path.Combine(folder, EnvironmentFile), _software.Description);
            }
        }
        else
        {
            SavedJobHandle.Delete(folder);
        }
    }

    private ActivityOutcome.Failed? Evaluate(PluginOutcome outcome, IAttemptPrograms programs)
    {
        outcome = programs.Explain(outcome);
        if (!_secrets.IsEmpty)
        {
            outcome = outcome with
            {
                Message = _secrets.Mask(outcome.Message),
                Warning = _secrets.Mask(outcome.Warning),
            };
            try
            {
                _secrets.MaskLogs(Workspace);
            }
            catch (Exception failure) when (!outcome.IsDone && failure is IOException or UnauthorizedAccessException)
            {
                // The program's own failure is the one to report, and only the agent's user can open its workspace.
            }
        }

        _figures = _figures with
        {
            RunMicros = outcome.Ran is var (start, end)
                ? Math.Max(1, (long)(end - start).TotalMicroseconds) : MicrosSince(_progress.Since),
            Usage = programs.Usage.Plus(outcome.Usage),

            // The start is computed back from the result, so the delay in noticing a job's end must be counted.
            KeepMicros = outcome.Ran is { } ran
                ? (long)SharedFiles.AgeOf(ran.End, Workspace.Root).TotalMicroseconds : 0,
        };
        IsDone = outcome.IsDone;
        _warnings = (Printable.Of(outcome.Warning, MaxWarningLength), IsDone ? programs.TakeWarning() : "");
        ErrorCode cause = Cause(outcome);
        return IsDone ? null : Failed(
            cause,
            (cause == outcome.Code ? "" : "the disk is full, or the program said so: ")
            + AttemptLimits.Explain(AttemptLimits.ForJob(order), outcome.Code, outcome.Message, _figures.Usage));
    }

    // Reclassifies a failure as a full disk, which is not the program's fault and may not recur on another agent. If
    // space has been freed since, only the program's error output shows it.
    private ErrorCode Cause(PluginOutcome outcome) =>
        outcome.Code is ErrorCode.ExitCode or ErrorCode.Signal
            && Workspace.IsCreated
            && (DiskFailure.IsNearlyFull(Workspace.Root) || DiskFailure.IsMentionedIn(outcome.Message))
            ? ErrorCode.DiskFull
            : outcome.Code;

    private async Task<ActivityOutcome> ExpandAsync(
        Func<ActivityState, string, ValueTask> advance, CancellationToken cancellationToken)
    {
        long start = time.GetTimestamp();
        TransferTracker transfers = new(() => advance(ActivityState.StagingIn, ""));
        ExpansionRun run = new(Workspace, fabric, transfers);
        OutputManifest outputs = OutputManifest.Empty;
        try
        {
            if (order.Spec.Expansion is null)
            {
                outputs = await run.GatherAsync(cancellationToken);
            }
            else if (order.Spec.Expansion.IsDone)
            {
                await run.ConfirmAsync(cancellationToken);
            }
            else
            {
                Generated =
                    await run.GenerateAsync(added => CheckGenerated(added, cancellationToken), cancellationToken);
            }
        }
        catch (StagingEndedException ended)
        {
            return ended.Outcome;
        }

        if (run.Found is { } found)
        {
            _generatedFrom = new Provenance([found], null);

            // Nothing will be published, which is where the pins of an attempt are otherwise released.
            Workspace.Pins.Dispose();
        }

        return new ActivityOutcome.Succeeded(outputs, new RunFigures(transfers.Bytes, MicrosSince(start)));
    }

    private async ValueTask<ActivityOutcome?> ReuseAsync(CancellationToken cancellationToken)
    {
        if (Worker is not null && Workspace.ReuseKey is { } key)
        {
            string worker = await Worker.FingerprintAsync(Workspace, cancellationToken);
            Workspace.ReuseKey = Digest.Of(Encoding.UTF8.GetBytes($"{key} {worker}"));

            // A reuse check sees only the agent's programs, so it must leave this result to the cache.
            if (Worker.DiffersFromAgent && _digests.Provenance is { } run)
            {
                _digests = _digests with { Provenance = run with { Host = null } };
            }
        }

        return await fabric.TryReuseAsync(Workspace, cancellationToken) is { } before
            ? new ActivityOutcome.Succeeded(before, _figures with { IsReused = true }) : null;
    }

    private async Task<ActivityOutcome?> CheckInputsAsync(CancellationToken cancellationToken)
    {
        InputPlanner planner = fabric.PlannerFor(Workspace, new TransferTracker(() => ValueTask.CompletedTask));
        try
        {
            string? file = await InputVersions.FindChangedAsync(order.Spec, _staging.Plans, planner, cancellationToken);
            if (file is not null)
            {
                // Without digests, no later run reuses the result.
                (_digests, Workspace.ReuseKey) = (_digests with { Provenance = null }, null);
                _inputWarning = $"its input '{Printable.Of(file, MaxReasonLength)}' changed while it ran, so it may "
                    + "have read two versions; --resume runs it again";
            }

            return null;
        }
        catch (StagingEndedException changed)
        {
            return changed.Outcome is ActivityOutcome.Failed failed ? Failed(failed.Code, failed.Message)
                : changed.Outcome;
        }
    }

    private async ValueTask<ActivityOutcome> CollectOutputsAsync(CancellationToken cancellationToken)
    {
        // Files may be missing or doubled, and a run that reused them as a repeatable result would not be warned.
        if (_warnings is not ("", ""))
        {
            Workspace.ReuseKey = null;
            if (order.Spec.IsRepeatable && _digests.Provenance is { } run)
            {
                _digests = _digests with { Provenance = run with { Host = null } };
            }
        }

        long start = time.GetTimestamp();
        OutputManifest manifest;
        try
        {
            manifest = await fabric.CollectOutputsAsync(
                Workspace, outputs => ClaimAsync(outputs, cancellationToken), cancellationToken);
        }
        catch (SwarmException missing) when (missing.Code == ErrorCode.OutputMissing && _warnings.OfPrograms.Length > 0)
        {
            return Failed(missing.Code, $"{missing.Message}\n{_warnings.OfPrograms}");
        }
        catch (SwarmException refused) when (refused.Code == ErrorCode.PeerRefused)
        {
            // Another agent may have a key that the destination of an upload accepts.
            return Failed(
                await HasUntriedAgent(cancellationToken) ? refused.Code : ErrorCode.NotAllowed, refused.Message);
        }

        _figures = _figures with { KeepMicros = _figures.KeepMicros + MicrosSince(start) };
        if (processes.Limits.CheckOutputSize(manifest.TotalBytes) is { } tooMuch)
        {
            return Failed(ErrorCode.OutputRejected, tooMuch);
        }

        return new ActivityOutcome.Succeeded(manifest, _figures)
            .WithWarning(_warnings.OfPlugin).WithWarning(_warnings.OfPrograms).WithWarning(_inputWarning);
    }

    private ActivityOutcome.Failed Failed(ErrorCode code, string message) => new(code, message, _figures);

    private long MicrosSince(long start) => (long)time.GetElapsedTime(start).TotalMicroseconds;
}
