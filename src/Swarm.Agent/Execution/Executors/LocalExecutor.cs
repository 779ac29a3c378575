using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Keeping;
using Swarm.Agent.Execution.PluginCalls;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Executors;

/// <summary>Runs the programs of an attempt on the agent's own host.</summary>
internal sealed class LocalExecutor(AttemptScope attempt, PluginSession session) : IExecutor
{
    private AttemptServices Services => attempt.Services;

    public async ValueTask<InputSharing> GetSharingAsync(CancellationToken cancellationToken) => new(
        MayLink: !Services.Mounts.IsEnclosed(attempt.Spec, attempt.Order.Owner),
        MayMount: await Services.Mounts.MayMountAsync(attempt.Order, cancellationToken));

    public async ValueTask<ProgramResult> RunAsync(
        StagedAttempt staged, ProgramSetup setup, CancellationToken cancellationToken)
    {
        KeptGroup? found =
            attempt.Order.IsAdopted ? Services.Keepers.Take(attempt.Workspace.Root) ?? throw attempt.NotFound() : null;
        await using LocalPrograms programs = ProgramsOf(setup, found);
        attempt.SetSampled(programs);
        PluginRequest request = await session.PrepareAsync(staged, programs, ActivityState.Running, cancellationToken);

        // On a shared file system, a reader makes the writer flush its cache.
        bool hashesEarly = staged.Workspace.HasOutputs && !Services.Fabric.Folders.FileSystem.MayBeShared
            && !(attempt.Spec.Outputs.Count == 1 && FilelessCalls.MayAnswer(attempt.Spec));
        request = request with { HashesEarly = hashesEarly };
        PluginOutcome? outcome = attempt.Spec.Steers is null
            ? await session.CallAsync(request, cancellationToken) : await CallProgramAsync(request, cancellationToken);
        return programs.Interruption is { } why
            ? new(staged, new ActivityOutcome.Released(ErrorCode.JobLost, $"agent '{Services.Agent}': {why}"))
            : session.Evaluate(outcome!, staged, programs);
    }

    /// <summary>A plugin that has saved a handle starts a new program, which finds what one had begun.</summary>
    public async ValueTask<ProgramResult?> ReattachAsync(EarlierRun earlier, CancellationToken cancellationToken)
    {
        AttemptSecrets secrets = AttemptSecrets.Of(attempt.Order, Services.Options);
        await using LocalPrograms programs = ProgramsOf(earlier.Setup with { Secrets = secrets });
        attempt.SetSampled(programs);
        if (earlier.IsResumable && await programs.EncloseAsync([], cancellationToken) is null
            && await earlier.FollowAsync(secrets, programs, session.CallAsync, cancellationToken) is { } result)
        {
            return result;
        }

        await earlier.CancelAsync();
        return null;
    }

    private async Task<PluginOutcome?> CallProgramAsync(PluginRequest request, CancellationToken cancellationToken)
    {
        using CancellationTokenSource ended = new();
        Task channel = Services.ServeProgram?.Invoke(attempt.Order, attempt.Workspace.Root, ended.Token)
            ?? Task.CompletedTask;
        try
        {
            return await session.CallAsync(request, cancellationToken);
        }
        finally
        {
            await ended.CancelAsync();
            await channel;
        }
    }

    private LocalPrograms ProgramsOf(ProgramSetup setup, KeptGroup? found = null) =>
        new(Services.Processes, Services.Mounts, setup, found)
        {
            NeedsNetwork = session.Isolation.ProgramsTalk,
            Keepers = session.Plugin is GuardedPlugin { IsReplayable: true } ? Services.Keepers : null,
        };
}
