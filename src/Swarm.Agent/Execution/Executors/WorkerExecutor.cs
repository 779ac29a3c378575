using Swarm.Agent.Execution.Context;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Runs the programs of an attempt on a worker, which shares its workspace or gets a copy.</summary>
internal sealed class WorkerExecutor(AttemptScope attempt, PluginSession session, IWorkerLease worker) : IExecutor
{
    private static readonly TimeSpan s_lastFetchLimit = TimeSpan.FromMinutes(5);

    public bool HasFinalFiles => worker.IsFinished;

    public SwarmException? Fault =>
        worker.Fault is { } fault ? new SwarmException(fault.Code, $"worker {Name}: {fault.Message}", fault) : null;

    private AttemptServices Services => attempt.Services;

    public bool CopiesWorkspace => !worker.IsShared;

    private string Name => attempt.Order.Worker!;

    // Nothing is mounted for a copy. The worker gets the files from the mount's source, which saves a copy here.
    public ValueTask<InputSharing> GetSharingAsync(CancellationToken cancellationToken) => new(worker.IsShared
        ? new InputSharing(MayLink: !Services.Mounts.IsEnclosed(attempt.Spec), MayMount: false)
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
        string note = $"worker {Name}{(staged.StartNote.Length > 0 ? ", " : "")}{staged.StartNote}";
        await using IAttemptPrograms programs = worker.Open(setup);
        PluginRequest request = await session.PrepareAsync(
            staged with { StartNote = note }, programs, ActivityState.Running, cancellationToken);
        PluginOutcome? outcome =
            await CallAsync(request with { FetchCheckpoint = worker.FetchCheckpointAsync }, cancellationToken);
        return session.Evaluate(outcome!, staged, programs);
    }

    /// <summary>A worker's programs end with their connection, so an earlier run was at another place.</summary>
    public async ValueTask<ProgramResult?> ReattachAsync(EarlierRun earlier, CancellationToken cancellationToken)
    {
        await earlier.CancelAsync();
        return null;
    }

    private async ValueTask<PluginOutcome?> CallAsync(PluginRequest request, CancellationToken cancellationToken)
    {
        LateOutputs? late = !worker.IsShared ? null
            : LateOutputs.Of(request.Staged.Inputs.Layout, Services.Options, Services.Fabric.Folders, Services.Time);
        try
        {
            PluginOutcome? outcome = await session.CallAsync(request, cancellationToken);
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
            using CancellationTokenSource limit = new(s_lastFetchLimit, Services.Time);
            await worker.FinishAsync(hasSucceeded: false, limit.Token)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }
}
