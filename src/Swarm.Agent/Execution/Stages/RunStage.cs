using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Staging.Reuse;
using Swarm.Core.Primitives;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Stages;

/// <summary>The second stage: has the executor run the programs, and saves what an unsuccessful run leaves.</summary>
internal sealed class RunStage(AttemptScope attempt, PluginSession session, IExecutor executor)
{
    /// <summary>Follows the run that the attempt has inherited or adopted; null if a new one has to start.</summary>
    /// <exception cref="SwarmException">That run can be neither followed nor canceled.</exception>
    internal async ValueTask<ProgramResult?> ReattachAsync(CancellationToken cancellationToken)
    {
        ProgramResult? result = attempt.Handover.Inherited is { } job
            ? await executor.ReattachAsync(new EarlierRun(attempt, session, job), cancellationToken)
            : attempt.Adopted is { } record ? await AdoptAsync(record, cancellationToken) : null;
        return result is null && attempt.Order.IsAdopted ? throw attempt.NotFound() : result;
    }

    /// <inheritdoc cref="IExecutor.RunAsync"/>
    internal async ValueTask<ProgramResult> RunAsync(StagedAttempt staged, CancellationToken cancellationToken)
    {
        attempt.MeasureInputs(staged.Inputs);
        attempt.GrantLimits();
        new ScriptFolders(staged.Inputs).Provide(cancellationToken);
        staged = staged with { PulledImage = await PullImageAsync(staged.Software, cancellationToken) };

        await executor.AwaitPlaceAsync(cancellationToken);

        // After staging, whose failure costs no start. An adopted run is only followed, and never comes here.
        if (attempt.Spec.StartsOnce)
        {
            LeftoverKeeper.Protect(attempt);
            await attempt.Services.ClaimStart(attempt.Order, cancellationToken);
        }

        return await executor.RunAsync(staged, SetupOf(staged), cancellationToken);
    }

    /// <summary>Replaces a failure by the fault of the place, or else adds the programs' logs to it.</summary>
    internal ActivityOutcome Explain(ActivityOutcome.Failed failed)
    {
        if (executor.Fault is { } fault)
        {
            string message = session.Secrets.Mask(fault.Message);
            return fault.Code == ErrorCode.JobLost
                ? new ActivityOutcome.Released(fault.Code, message) { Facts = fault.Facts }
                : attempt.Failed(fault.Code, message, fault.Facts);
        }

        return !session.HasStarted ? failed
            : FailedLogs.Keep(failed, attempt.Workspace, session.Secrets, attempt.Services.Options.MaxLogBytes);
    }

    /// <summary>Saves the checkpoint of an attempt that was interrupted.</summary>
    /// <param name="outcome">How the attempt ended.</param>
    /// <param name="isStopping">Whether the agent's process is ending.</param>
    /// <returns>The outcome, with whether a checkpoint was saved in its message.</returns>
    internal async ValueTask<ActivityOutcome> SaveCheckpointAsync(ActivityOutcome outcome, bool isStopping)
    {
        if (attempt.Checkpointer?.SavesAfter(outcome) != true || !session.HasStarted || !executor.HasFinalFiles)
        {
            return outcome;
        }

        CheckpointFiles files = attempt.CheckpointFilesIn(attempt.Workspace, attempt.Watch);
        (bool isSaved, string text) = await attempt.Checkpointer.SaveLastAsync(files, outcome, isStopping);

        // The log has the state of a service, which needs no checkpoint.
        string note = isSaved || attempt.Spec.Service is null ? $"; {text}" : "";
        if (isSaved && attempt.Spec.Retries == 0 && outcome is ActivityOutcome.Failed { Code: var code }
            && !code.IsInfrastructure() && code != ErrorCode.Canceled)
        {
            note += PegasusTerms.For(attempt.Order.Graph, ", and with .Retry(n) it would continue from there");
        }

        outcome = outcome with { Facts = outcome.Facts with { HasSavedCheckpoint = isSaved } };
        return outcome switch
        {
            ActivityOutcome.Failed failed => failed with { Message = FailureMessage.AfterCause(failed.Message, note) },
            ActivityOutcome.Released released => released with { Message = released.Message + note },
            _ => outcome,
        };
    }

    private async ValueTask<ProgramResult> AdoptAsync(RunRecord record, CancellationToken cancellationToken)
    {
        StagedAttempt staged = record.Restore(attempt, attempt.Watch);
        attempt.MeasureInputs(staged.Inputs);
        attempt.Watch.Resume();

        // The agent's files may have changed, and a success has nothing left to mask.
        AttemptSecrets secrets = record.End is { Code: ErrorCode.None } ? AttemptSecrets.None
            : attempt.Services.Keepers.SecretsOf(attempt.Workspace.Root) is { } held ? AttemptSecrets.Of(held)
            : AttemptSecrets.Of(attempt.Order, attempt.Services.Options);
        staged = staged with { Secrets = secrets };
        return record.End is { } end
            ? session.Recall(end, staged) : await executor.RunAsync(staged, SetupOf(staged), cancellationToken);
    }

    private ProgramSetup SetupOf(StagedAttempt staged) => new(staged.Inputs.Layout, attempt.Services.HiddenPaths)
    {
        Files = staged.Inputs.Plans.SelectMany(files => files),
        Secrets = staged.Secrets,
        PulledImage = staged.PulledImage,
        CondaFolder = staged.Software.CondaFolder,
    };

    // Not part of staging, because a cached result needs no image.
    private async ValueTask<StagedInput?> PullImageAsync(
        ResolvedEnvironment software, CancellationToken cancellationToken)
    {
        if (software.Image is not { } image)
        {
            return null;
        }

        long start = attempt.Meter.Start();
        string path = Path.Combine(attempt.Workspace.Root, ProgramSetup.ImageFile);
        (StagedInput archive, long bytes) = await attempt.Services.Software.StageImageAsync(
            image, attempt.Order, attempt.Pins, path, attempt.ReportStagingAsync, cancellationToken);
        attempt.Meter.AddStaging(start, bytes);
        return archive;
    }
}
