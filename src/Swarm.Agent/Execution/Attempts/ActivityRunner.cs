using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Execution.Isolation;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Execution.Processes;
using Swarm.Agent.Execution.Services;
using Swarm.Agent.Execution.Stages;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.Views;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>
/// Runs the attempts assigned to this agent, each as its own task, and reports their outcomes to the core. Outputs are
/// published before the result is reported, and taken back if the log rejects it.
/// </summary>
internal sealed class ActivityRunner : IAgentEventListener, IAsyncDisposable
{
    private static readonly ActivityOutcome s_done =
        new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None);


    private readonly StagingServices _staging;
    private readonly AgentId _agent;
    private readonly PluginCatalog _plugins;
    private readonly ProcessRunner _processes;
    private readonly Keepers _keepers;
    private readonly RunRecords _records;
    private readonly EarlierAttempts _earlier;
    private readonly ReadOnlyMounts _mounts;
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly AgentMailbox _mailbox;
    private readonly RunEnvironment _environment;
    private readonly EnvironmentResolver _software;
    private readonly WorkspaceRetention _kept;
    private readonly DetachedJobs _detached;
    private readonly InputPrefetcher _prefetcher;
    private readonly InputDigests _digests;
    private readonly ReuseChecker _checker;
    private readonly ConcurrentDictionary<(ActivityId, Attempt), RunState> _runs = new();
    private readonly TaskSet _tasks = new();
    private readonly CancellationTokenSource _stopping = new();
    private readonly CancellationToken _stopToken;
    private int _stopped;

    internal ActivityRunner(
        ExecutionOptions options,
        AgentId agent,
        PluginCatalog plugins,
        ProcessRunner processes,
        Keepers keepers,
        RunRecords records,
        StagingServices staging,
        AgentMailbox mailbox,
        TimeProvider time,
        ILogger logger)
    {
        DataFabric fabric = staging.Fabric;
        _stopToken = _stopping.Token;
        _agent = agent;
        _plugins = plugins;
        _processes = processes;
        _keepers = keepers;
        _records = records;
        _mounts = new ReadOnlyMounts(processes);
        _time = time;
        _logger = logger;
        _staging = staging;
        _mailbox = mailbox;
        _environment = new RunEnvironment(options, agent);
        _software = new EnvironmentResolver(processes, fabric);
        _kept = new WorkspaceRetention(options, fabric.Folders, records, staging.Resumable, staging.Leftovers, time);
        _earlier = new EarlierAttempts(fabric, records, keepers, _kept, _tasks, record => EndOnWorker?.Invoke(record));
        _digests = new InputDigests(fabric.Outside);
        _checker = new ReuseChecker(
            fabric, _digests, _software, agent, (campaign, token) => GetOwnerError!(campaign, token), time);
        _prefetcher = new InputPrefetcher(fabric, _tasks, _stopToken);
        _detached = new DetachedJobs(fabric.Folders);
        _detached.Stale.ForEach(Abandon);
    }

    /// <summary>Lists the agents that may keep a copy of an attempt's checkpoint, best first.</summary>
    internal required Func<RunOrder, CancellationToken, Task<Member[]>> CheckpointPeers { get; init; }

    /// <summary>Finds the generated activities of an owner that no agent may run.</summary>
    internal required Func<CampaignOwner, IEnumerable<ActivitySpec>, CancellationToken, Task<CampaignProblem[]>>
        CheckGenerated
    { get; init; }

    /// <summary>Finds the results that were lost with an attempt's inputs; see <see cref="LostInputFinder"/>.</summary>
    internal required Func<RunOrder, int, CancellationToken, Task<IReadOnlyList<LostOutput>?>> FindLostInputs
    {
        get;
        init;
    }

    /// <summary>Copies an ended attempt's outputs and logs to other agents, and returns its final outcome.</summary>
    internal required Func<RunOrder, ActivityOutcome, CancellationToken, Task<ActivityOutcome>> CopyResult
    {
        get;
        init;
    }

    /// <summary>Returns why an accepted campaign may no longer run, or null if it may.</summary>
    internal required Func<CampaignId, string?> GetRevocationReason { get; init; }

    /// <summary>
    /// Why this agent could not verify the owner of a campaign whose result would be reused; null if it could.
    /// </summary>
    internal required Func<CampaignId, CancellationToken, Task<string?>> GetOwnerError { get; init; }

    /// <summary>Tells whether another agent could run an activity and has not failed at it yet.</summary>
    internal required Func<ActivityId, CancellationToken, Task<bool>> HasUntriedAgent { get; init; }

    /// <summary>Canceled when this process is about to be replaced.</summary>
    internal CancellationToken Restarting { get; init; }

    /// <summary>What this process leaves to the next; none until it is ending.</summary>
    internal LeftWork Leaves { get; set; }

    /// <summary>The attempts that have not ended.</summary>
    internal IEnumerable<RunState> Unfinished => _runs.Values.Where(run => !run.Settled.Task.IsCompleted);

    /// <summary>Waits until the log confirms that this agent holds an attempt.</summary>
    internal required Func<RunOrder, CancellationToken, ValueTask> ConfirmHeld { get; init; }

    /// <summary>Waits until the log has granted an attempt the only start of its activity.</summary>
    internal required Func<RunOrder, CancellationToken, ValueTask> ClaimStart { get; init; }

    /// <summary>Ends the run that an earlier process has left on a worker, unless it is adopted.</summary>
    internal Action<RunRecord>? EndOnWorker { get; init; }

    /// <summary>Takes hold of an attempt's worker, and returns null if that has left.</summary>
    internal Func<RunOrder, IWorkerLease?>? LeaseWorker { get; init; }

    /// <inheritdoc cref="AttemptServices.ServeProgram"/>
    internal Func<RunOrder, string, CancellationToken, Task>? ServeProgram { get; init; }

    /// <inheritdoc cref="AttemptServices.QueryServices"/>
    internal Func<Func<ServiceQueries, object?>, CancellationToken, Task<object?>>? QueryServices { get; init; }

    /// <summary>Compares destinations with those of other agents' activities; null if there are none.</summary>
    internal DestinationGuard? Destinations { get; init; }

    /// <summary>The campaigns' own values of <c>PATH</c>; null if all use the agent's.</summary>
    internal CampaignPaths? Paths { get; init; }

    /// <summary>The agent's socket and the folders of the agent and its user, which sandboxes hide.</summary>
    internal IReadOnlyList<string> HiddenPaths { get; init; } = [];

    /// <summary>The number of unfinished tasks: attempts, publishing and cleanup.</summary>
    internal int PendingTasks => _tasks.Count;

    /// <summary>Completes with the first unexpected exception, which is a bug and ends the process.</summary>
    internal Task<Exception> Failed => _tasks.Failed;

    // Created at the first use, because it takes the properties above.
    private AttemptServices Services => field ??= new(
        _agent, _mailbox, _plugins, _processes, _keepers, _records, _mounts, _environment, _software, _staging,
        _digests, _staging.Fabric.ReplicatorFor(CheckpointPeers), Destinations,
        [.. HiddenPaths, _staging.Fabric.Folders.Root], HasUntriedAgent, CheckGenerated, ConfirmHeld, ClaimStart,
        _time, _logger)
    {
        ServeProgram = ServeProgram,
        QueryServices = QueryServices,
        FindService = order => _runs.GetValueOrDefault((order.Activity, order.Attempt))?.Service,
        Stopping = _stopToken,
    };

    /// <summary>Starts an attempt. Its outcome is posted as <see cref="AgentInput.RunEnded"/>.</summary>
    internal void Start(RunOrder order)
    {
        order = FilelessCalls.Adjust(_environment.WithPassedLocale(Paths?.Apply(order) ?? order), Services.Options);
        RunState state = new(order, Services, _stopToken)
        {
            Lease = order.Worker is null ? null : LeaseWorker?.Invoke(order),
        };
        state.Service = order.Spec.Service is not { IsHost: true } ? null
            : new(state.Lease?.Service ?? new LocalService(state.Scope.Workspace));
        _earlier.End(order.Activity, order.Attempt);
        IWorkerLease? place = state.Scope.Adopted?.End is null ? state.Lease : null;
        AttemptRun run = new(state.Scope, _checker, place, _prefetcher.Take(order.Activity, order.Attempt));
        if (_runs.TryAdd((order.Activity, order.Attempt), state))
        {
            _tasks.Start(() => RunAsync(order, state, run));
        }
    }

    /// <summary>
    /// Cancels an attempt, which reports only what it has used. Its files are deleted, except the elements of a map.
    /// With <paramref name="leavesJobs"/>, its external job keeps running for the next attempt on this agent.
    /// </summary>
    internal void Cancel(ActivityId activity, Attempt attempt, string reason, bool leavesJobs = false)
    {
        if (!_runs.TryGetValue((activity, attempt), out RunState? state))
        {
            return;
        }

        Log.RunCanceled(_logger, activity, attempt, reason);
        if (!state.TryCancel())
        {
            Discard(activity, attempt);
            return;
        }

        JobHandover handover = state.Scope.Handover;
        if (leavesJobs && (handover.Inherited is not null || SavedJobHandle.IsIn(state.Scope.Workspace.Root)))
        {
            handover.MayDetach = true;
        }

        if (handover.MayDetach || state.Scope.Workspace.IsCreated)
        {
            // The next attempt may run here and take over the job, or the output of map elements that are still
            // running.
            _detached.Expect(activity, state.Settled.Task);
        }

        _tasks.Start(state.CancelAsync);
    }

    /// <summary>An attempt's CPU and memory over time; empty unless its programs run on this host.</summary>
    internal Task<UsageSample[]> ReadSamplesAsync(ActivityId activity, Attempt attempt) =>
        _runs.GetValueOrDefault((activity, attempt))?.Scope.Sampled?.ReadSamplesAsync()
        ?? Task.FromResult<UsageSample[]>([]);

    /// <summary>An attempt's automatic limits; none if they are unknown.</summary>
    internal RunLimits GrantedTo(ActivityId activity, Attempt attempt) =>
        _runs.GetValueOrDefault((activity, attempt))?.Scope.Meter.Figures.Granted ?? default;

    /// <summary>Begins to fetch the inputs of an attempt that has not started.</summary>
    internal void Prefetch(RunOrder order)
    {
        if (GetRevocationReason(order.Activity.Campaign) is null && !order.HasInputAtRisk())
        {
            _prefetcher.Start(FilelessCalls.Adjust(order, Services.Options));
        }
    }

    /// <summary>Interrupts an attempt, which saves its checkpoint and is released.</summary>
    internal void Preempt(ActivityId activity, Attempt attempt)
    {
        if (_runs.TryGetValue((activity, attempt), out RunState? state) && !state.IsPartOf(Leaves))
        {
            _tasks.Start(state.PreemptAsync);
        }
    }

    /// <inheritdoc/>
    public void OnEvent(AgentEvent agentEvent)
    {
        if (agentEvent is AgentEvent.CampaignChanged { Change: { Activity: >= 0 } change })
        {
            OnChange(change);
        }
    }

    /// <summary>Handles an activity's state change by canceling a detached job that is no longer useful.</summary>
    internal void OnChange(CampaignChange change)
    {
        Task known = _detached.WhenSettled(new ActivityId(change.Campaign, change.Activity));
        if (known.IsCompleted)
        {
            AbandonObsolete(change);
            return;
        }

        _tasks.Start(async () =>
        {
            await known;
            AbandonObsolete(change);
        });
    }

    /// <summary>Cancels detached jobs of campaigns that are not in the fully read log.</summary>
    internal void AbandonUnknown(Func<CampaignId, bool> isKnown)
    {
        foreach (DetachedJobs.Job unknown in _detached.TakeUnknown(isKnown))
        {
            Abandon(unknown);
        }
    }

    /// <summary>Ends the attempts of earlier processes that the fully read log has closed.</summary>
    internal void EndClosed(Func<ActivityId, Attempt, bool> isOpen) =>
        _earlier.End(record => !isOpen(record.Activity, record.Attempt));

    /// <summary>Makes the outputs of an accepted result final, even if a previous process ran the attempt.</summary>
    internal void Publish(ActivityId activity, Attempt attempt)
    {
        _earlier.End(activity, attempt);
        bool isOwn = _runs.TryRemove((activity, attempt), out RunState? state);
        if (isOwn ? state!.Scope.HoldsAnything : PublishItem.IsIn(_staging.Fabric.Folders.Run(activity, attempt)))
        {
            _tasks.Start(() => PublishAsync(activity, attempt, state));
        }
    }

    /// <summary>
    /// Takes back the outputs of a rejected result. Of a previous process's attempt it deletes only the workspace.
    /// </summary>
    internal void Discard(ActivityId activity, Attempt attempt)
    {
        _ = _prefetcher.Take(activity, attempt);
        _earlier.End(activity, attempt);
        if (_runs.TryGetValue((activity, attempt), out RunState? running) && running.TryCancel())
        {
            // Still running, and it may need its folder to shut down; the folder is deleted when it ends.
            return;
        }

        string folder = _staging.Fabric.Folders.Run(activity, attempt);
        bool isOwn = _runs.TryRemove((activity, attempt), out RunState? state);
        if (isOwn ? state!.Scope.HoldsAnything : PublishItem.IsIn(folder) && !_detached.Has(activity, attempt))
        {
            _tasks.Start(() =>
            {
                state?.Result?.Publication?.Withdraw();
                return RemoveAsync(folder, state);
            });
        }
    }

    /// <summary>
    /// Stops and releases all attempts (SIGTERM, then SIGKILL after the grace period), and waits for all tasks.
    /// </summary>
    internal async Task StopAsync()
    {
        await _stopping.CancelAsync();
        await _tasks.WhenAllAsync();
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _stopped, 1) != 0)
        {
            return;
        }

        await StopAsync();
        _staging.Spares.Dispose();
        _checker.Dispose();
        _software.Dispose();
        _stopping.Dispose();
    }

    private async Task RunAsync(RunOrder order, RunState state, AttemptRun run)
    {
        ActivityOutcome outcome;
        ActivityId[]? continued = order.Resumed is { } resumed ? [order.Activity, resumed.Activity]
            : order.Attempt.Number > 1 ? [order.Activity] : null;
        if (continued is not null)
        {
            _staging.Resumable.Claim(continued);
        }

        try
        {
            outcome = await RunToEndAsync(order, state, run);
            if (outcome is ActivityOutcome.Failed && Restarting.IsCancellationRequested)
            {
                // It might not reach the log any more, so the next process reports it from its record.
                await Task.Delay(Timeout.InfiniteTimeSpan, _time, state.Token);
            }
        }
        catch (OperationCanceledException)
        {
            bool isPreempted = state.Interruption.IsCancellationRequested && !state.Token.IsCancellationRequested;
            outcome = new ActivityOutcome.Released(
                ErrorCode.Draining, $"agent '{_agent}' {(isPreempted ? "is draining" : "was stopped")}");
        }
        finally
        {
            state.Lease?.Dispose();
            await (state.Scope.Adopted is { } record ? _earlier.ReleaseAsync(record) : Task.CompletedTask);
            if (continued is not null)
            {
                _staging.Resumable.Release(continued);
            }
        }

        if (order.IsAdopted && outcome is not ActivityOutcome.Succeeded)
        {
            await _staging.Sender.AbandonAsync(state.Scope.Workspace.Root);
        }

        if (!state.IsCanceled)
        {
            bool isStopping = Leaves != LeftWork.None || _stopToken.IsCancellationRequested;
            outcome = await run.SaveCheckpointAsync(outcome, isStopping);
            outcome = await new PublishStage(state.Scope).CopyAsync(outcome, CopyResult, state.Token);
            outcome = run.KeepLeftovers(outcome);
        }

        if (outcome is ActivityOutcome.Released)
        {
            state.Lease?.CountLoss(state.Scope.Checkpointer?.SavedAt);
        }

        if (outcome is not ActivityOutcome.Succeeded)
        {
            // Remove it before it is marked as ended, so that no other code deletes its files.
            _runs.TryRemove((order.Activity, order.Attempt), out _);
        }

        bool isWanted = state.TryEnd();
        if (!isWanted || outcome is not ActivityOutcome.Succeeded)
        {
            state.Result?.Publication?.Withdraw();
        }

        JobHandover handover = state.Scope.Handover;
        SettleDetached(handover, isWanted);
        Workspace workspace = state.Scope.Workspace;
        bool jobMayBeRunning = (handover.HasDetached || outcome is ActivityOutcome.Released
            || (outcome is ActivityOutcome.Failed && !handover.IsDone)) && SavedJobHandle.IsIn(workspace.Root);
        if (!jobMayBeRunning && (outcome is not ActivityOutcome.Succeeded || !isWanted))
        {
            _runs.TryRemove((order.Activity, order.Attempt), out _);
            outcome = _kept.WithLocation(workspace, outcome, _agent);
            _kept.Settle(state.Scope, outcome);
        }

        if (jobMayBeRunning && outcome is ActivityOutcome.Failed)
        {
            // The next attempt may run here and must not overlap with this one's job.
            _detached.Expect(order.Activity, state.Settled.Task);
        }

        if (isWanted)
        {
            await ReportAsync(new AgentInput.RunEnded(new RunResult(order.Activity, order.Attempt, outcome)
            {
                Provenance = outcome is ActivityOutcome.Succeeded ? state.Result?.Provenance : null,
                Checkpoint = outcome is ActivityOutcome.Succeeded ? null : state.Scope.Checkpointer?.Latest,
                Expansion = state.Result?.Generated,
                Lost = state.Lost,
            }));
        }
        else
        {
            // The core knows whether a user has canceled it, and then waits for this.
            await ReportAsync(new AgentInput.RunAdvanced(
                new RunReport(order.Activity, order.Attempt, ActivityState.Assigned)
                {
                    Used = state.Scope.Meter.Figures,
                }));
        }

        // After reporting, because a plugin can take long to find that its batch system is unreachable.
        if (jobMayBeRunning)
        {
            await SettleExternalJobAsync(state.Scope, outcome);
        }

        state.Settled.SetResult();
    }

    private async ValueTask<ActivityOutcome> RunToEndAsync(RunOrder order, RunState state, AttemptRun run)
    {
        RunRecord? record = state.Scope.Adopted;
        if (record is not null && (record.End is not null || !_detached.Has(order.Activity, order.Attempt)))
        {
            state.Scope.Workspace.TakeOver(state.Scope.Workspace);
        }

        if (GetRevocationReason(order.Activity.Campaign) is { } refusal)
        {
            return new ActivityOutcome.Failed(ErrorCode.NotAllowed, refusal, RunFigures.None);
        }

        await _detached.WhenSettled(order.Activity);
        await _earlier.WhenEndedAsync(order.Activity);
        if (order.Resumed is var (resumed, last))
        {
            // The elements of a canceled array write to its workspace until they have been stopped.
            await _earlier.WhenEndedAsync(resumed);
            await (_runs.GetValueOrDefault((resumed, last))?.Settled.Task.WaitAsync(state.Token) ?? Task.CompletedTask);
        }

        if (order.Spec.Instrument is not null)
        {
            // The log has passed the instrument on, but a canceled program may still use it during its grace period.
            await Task.WhenAll(Unfinished.Where(other => other.IsCanceled && other != state)
                .Select(other => other.Settled.Task)).WaitAsync(state.Token);
        }

        state.Token.ThrowIfCancellationRequested();
        DetachedJobs.Job? job = order.Reuse is null ? _detached.Take(order.Activity) : null;
        state.Scope.Handover.Inherited = record?.End is null ? job : null;
        if (order.IsAdopted)
        {
            if (job is null && (record is null || (record.End is null && record.Worker != order.Worker)))
            {
                SwarmException gone = state.Scope.NotFound();
                return new ActivityOutcome.Released(gone.Code, gone.Message) { Facts = gone.Facts };
            }

            Log.Adopting(_logger, order.Activity, order.Attempt);
        }
        else if (job is null && order.HasInputAtRisk())
        {
            state.Lost = await FindLostInputs(order, -1, state.Interruption);
            if (state.Lost is { } lost)
            {
                return LostOutput.Release(order, lost);
            }
        }

        if (order is { Reuse: null, Worker: { } worker } && state.Lease is null && record?.End is null)
        {
            return new ActivityOutcome.Released(ErrorCode.JobLost, $"worker {worker}: it has left")
            {
                Facts = new StatusFacts { Cause = StatusCause.WorkerLost, Worker = worker },
            };
        }

        state.Result = await run.RunAsync(state.Interruption, state.Token);
        ActivityOutcome outcome = state.Result.Outcome;
        if (outcome is ActivityOutcome.Released { Code: ErrorCode.InputMissing, MissingProducer: >= 0 and var missed }
            && order.Inputs.GetValueOrDefault(missed) is { Holder.IsSite: false })
        {
            state.Lost = await FindLostInputs(order, missed, state.Interruption);
        }

        if (outcome is ActivityOutcome.Failed && state.Service?.EndedFor is { } why)
        {
            return new ActivityOutcome.Released(ErrorCode.Draining, why);
        }

        // The message quotes the program's last output, and goes into the log and into reports.
        return outcome is not ActivityOutcome.Failed failed ? outcome : failed with
        {
            Message = Redact(failed.Message),
            Facts = failed.Facts.WithTexts(Redact),
        };

        string Redact(string text) =>
            PegasusTerms.For(order.Graph, ExportRedactor.Output(text, order.Spec.Environment, order.Spec.Arguments));
    }

    private void SettleDetached(JobHandover handover, bool isWanted)
    {
        if (handover.EndedElements is { } folder)
        {
            _kept.Keep(folder);
        }

        if (handover is not { IsInheritedRunning: true, Inherited: { } left })
        {
            return;
        }

        if (isWanted || handover.HasDetached)
        {
            _detached.Return(left);
        }
        else
        {
            Abandon(left);
        }
    }

    private async Task SettleExternalJobAsync(AttemptScope attempt, ActivityOutcome outcome)
    {
        Workspace workspace = attempt.Workspace;
        if (attempt.Handover.HasDetached && SavedJobHandle.Read(workspace.Root) is { } job)
        {
            RunOrder order = workspace.Order;
            _detached.Return(new DetachedJobs.Job(order.Activity, order.Attempt, workspace.Root, job));
            attempt.Release();
        }
        else if (await TryAbandonJobAsync(workspace))
        {
            _kept.Settle(attempt, outcome);
        }
        else
        {
            if (outcome is ActivityOutcome.Failed && SavedJobHandle.Invalidate(workspace.Root) is { } failed)
            {
                RunOrder order = workspace.Order;
                _detached.Return(new DetachedJobs.Job(order.Activity, order.Attempt, workspace.Root, failed));
            }

            attempt.Release();
        }
    }

    // A canceled run ends even if its plugin could not cancel the external job. The saved handle lets a restarted agent
    // try again.
    private async Task<bool> TryAbandonJobAsync(Workspace workspace)
    {
        if (!workspace.IsCreated
            || SavedJobHandle.Read(workspace.Root) is not { } left
            || _plugins.Find(left.Plugin) is not { } plugin
            || await PluginCall.AbandonAsync(plugin, left.Handle, _time) is not { } reason)
        {
            return true;
        }

        Log.JobAbandoned(_logger, workspace.Order.Activity, workspace.Order.Attempt, reason);
        return false;
    }

    private void AbandonObsolete(CampaignChange change)
    {
        if (_detached.TakeObsolete(change, _agent) is { } obsolete)
        {
            Abandon(obsolete);
        }
    }

    private void Abandon(DetachedJobs.Job job) => _tasks.Start(async () =>
    {
        IActivityPlugin? plugin = _plugins.Find(job.Run.Plugin);
        string? reason = plugin is null
            ? $"there is no plugin '{job.Run.Plugin}' any more"
            : await PluginCall.AbandonAsync(plugin, job.Run.Handle, _time);
        Log.JobAbandoned(_logger, job.Activity, job.Attempt, reason ?? "done");

        // A job that could not be canceled keeps its folder, so that a restarted agent tries again.
        if ((plugin is null || reason is null) && !PublishItem.IsIn(job.Folder))
        {
            _kept.Remove(job.Folder);
        }
    });

    private async Task ReportAsync(AgentInput report)
    {
        try
        {
            await _mailbox.PostAsync(report, CancellationToken.None);
        }
        catch (System.Threading.Channels.ChannelClosedException)
        {
            // The agent loop has stopped. The process is exiting and will be removed from the view.
        }
    }

    private async Task PublishAsync(ActivityId activity, Attempt attempt, RunState? state)
    {
        string folder = _staging.Fabric.Folders.Run(activity, attempt);
        try
        {
            state?.Result?.Publication?.Confirm();
            if (state is null)
            {
                await _staging.Publisher.PublishLeftoverAsync(folder, CancellationToken.None);
            }

            if (state?.Scope.Spec.StartsOnce != false)
            {
                IrreplaceableWork.Unmark(folder);
            }

            await RemoveAsync(folder, state);
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
        {
            Log.NotPublished(_logger, activity, attempt, failure.Message);
        }
    }

    private async Task RemoveAsync(string folder, RunState? state)
    {
        if (state is null)
        {
            await _staging.Sender.AbandonAsync(folder);
            _kept.Remove(folder);
        }
        else
        {
            _kept.Settle(state.Scope, s_done);
        }
    }
}
