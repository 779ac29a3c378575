using Swarm.Agent.Execution.Context;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Primitives;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Runs the programs of an attempt on a worker, which shares its workspace or gets a copy.</summary>
/// <param name="awaitSpace">Repeats a step while the agent's disk is full.</param>
internal sealed class WorkerExecutor(
    AttemptScope attempt, PluginSession session, IWorkerLease worker, Func<Func<Task>, Task> awaitSpace)
    : IExecutor, IWorkerLease.IHolder
{
    private static readonly TimeSpan s_lastFetchLimit = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan s_overtimePoll = TimeSpan.FromSeconds(5);

    private bool _isRunning = attempt.Order.IsAdopted;
    private bool _isInterrupted;
    private StatusNote _note = StatusNote.None;
    private DateTimeOffset? _awaitedUntil;
    private StatusNote? _lapse;

    public long? SavedAt => attempt.Checkpointer?.SavedAt;

    public bool HasFinalFiles => worker.IsFinished;

    public SwarmException? Fault => worker.Fault is not { } fault ? null
        : new SwarmException(fault.Code, $"worker {Name}: {fault.Message}", fault)
        {
            Facts = fault.Facts with
            {
                Worker = Name,
                Cause = fault is { Code: ErrorCode.JobLost, Facts.Cause: StatusCause.None or StatusCause.HostShutDown }
                    ? StatusCause.WorkerLost : fault.Facts.Cause,
            },
        };

    private AttemptServices Services => attempt.Services;

    public bool CopiesWorkspace => !worker.IsShared;

    private string Name => attempt.Order.Worker!;

    // Nothing is mounted for a copy. The worker gets the files from the mount's source, which saves a copy here.
    public ValueTask<InputSharing> GetSharingAsync(CancellationToken cancellationToken) => new(worker.IsShared
        ? new InputSharing(MayLink: !Services.Mounts.IsEnclosed(attempt.Spec, attempt.Order.Owner), MayMount: false)
        : new InputSharing(MayLink: false, MayMount: true));

    public async ValueTask<StagedAttempt> NarrowReuseAsync(StagedAttempt staged, CancellationToken cancellationToken)
    {
        if (staged.ReuseKey is null)
        {
            return staged;
        }

        staged = staged.NarrowReuse(await worker.FingerprintAsync(staged.Inputs.Layout, cancellationToken));

        // A reuse check sees only the agent's programs, so it must leave this result to the cache.
        return worker.DiffersFromAgent ? staged with { Digests = staged.Digests.WithoutHost() } : staged;
    }

    public async ValueTask<ProgramResult> RunAsync(
        StagedAttempt staged, ProgramSetup setup, CancellationToken cancellationToken)
    {
        attempt.Meter.SetWorker(Name);
        attempt.SetPlace(worker.Place);
        string restored = staged.StartNote.Text;
        _note = new($"worker {Name}{(restored.Length > 0 ? ", " : "")}{restored}", new StatusFacts { Worker = Name });
        await using IAttemptPrograms programs = worker.Open(setup, this);
        PluginRequest request = await session.PrepareAsync(
            staged with { StartNote = _note }, programs, ActivityState.Running, cancellationToken);
        _isRunning = true;
        request = request with { FetchCheckpoint = worker.FetchCheckpointAsync, PlaceEnforcesLimit = true };
        PluginOutcome? outcome = await CallAsync(request, cancellationToken);
        return session.Evaluate(outcome!, staged, programs);
    }

    public ValueTask ReportAsync(DateTimeOffset? until)
    {
        (_awaitedUntil, _lapse) = (until, null);
        return ReportAsync();
    }

    public ValueTask ReportLapseAsync(string why)
    {
        _lapse = new($"worker {Name}: {why}", new StatusFacts { Worker = Name, Cause = StatusCause.LeaseEnded });
        return ReportAsync();
    }

    public async Task FetchAsync(Func<Task> fetch)
    {
        // The limit of the wait depends on the run time, which is not evaluated yet.
        RunFigures figures = attempt.Meter.Figures;
        attempt.Meter.Restore(figures with { RunMicros = Math.Max(0, (long)worker.Age.TotalMicroseconds) });
        int tries = 0;
        await (_isInterrupted ? fetch() : awaitSpace(() =>
        {
            tries++;
            return fetch();
        }));
        attempt.Meter.Restore(figures);
        if (tries > 1)
        {
            session.ExcludeWait();
        }
    }

    /// <summary>A worker's programs belong to one attempt, so an earlier run was at another place.</summary>
    public async ValueTask<ProgramResult?> ReattachAsync(EarlierRun earlier, CancellationToken cancellationToken)
    {
        await earlier.CancelAsync();
        return null;
    }

    private ValueTask ReportAsync()
    {
        StatusNote note = _note;
        if (_awaitedUntil is { } end)
        {
            note = !worker.IsSuspended ? note
                : new($"{note.Text}, whose job is suspended", note.Facts with { Cause = StatusCause.WorkerSuspended });
            note = LeaseNote.Of(Name, end.ToUnixTimeMilliseconds() * 1000, note);
        }

        return session.ReportAsync(_isRunning ? ActivityState.Running : ActivityState.StagingIn, _lapse ?? note);
    }

    // No other report need follow when the time limit passes.
    private async Task ReportOvertimeAsync(Task call)
    {
        while (attempt.Spec.TimeLimit is not null && !call.IsCompleted)
        {
            await call.WaitAsync(s_overtimePoll, Services.Time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            if (session.IsInOvertime)
            {
                await ReportAsync().AsTask().ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
                return;
            }
        }
    }

    private async ValueTask<PluginOutcome?> CallAsync(PluginRequest request, CancellationToken cancellationToken)
    {
        LateOutputs? late = !worker.IsShared ? null
            : LateOutputs.Of(request.Staged.Inputs.Layout, Services.Options, Services.Fabric.Folders, Services.Time);
        try
        {
            Task<PluginOutcome?> call = session.CallAsync(request, cancellationToken).AsTask();
            await ReportOvertimeAsync(call);
            PluginOutcome? outcome = await call;
            _isRunning = false;
            await (CopiesWorkspace && attempt.Spec.TimeLimit is not null ? ReportAsync(null) : default);
            await worker.FinishAsync(outcome is { IsDone: true }, cancellationToken);
            await session.WaitForAsync(late, outcome, cancellationToken);
            return outcome;
        }
        catch (OperationCanceledException)
        {
            // Its last checkpoint and its logs are still read.
            await FinishInterruptedAsync();
            late?.Refresh();
            throw;
        }
        catch (SwarmException) when (worker.IsFinished)
        {
            late?.Refresh();
            throw;
        }
    }

    private async Task FinishInterruptedAsync()
    {
        if (attempt.Checkpointer is not null || worker.IsShared)
        {
            _isInterrupted = true;
            await worker.StopWaitingAsync();

            // A preempted attempt takes the time that its checkpoint needs.
            using CancellationTokenSource limit = new(Timeout.InfiniteTimeSpan, Services.Time);
            await using CancellationTokenRegistration canceled =
                attempt.Canceled.Register(() => limit.CancelAfter(s_lastFetchLimit));
            await worker.FinishAsync(hasSucceeded: false, limit.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
