using System.Threading.Channels;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Outputs;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Execution.Stages;

/// <summary>
/// The last stage: makes outputs visible. New ones are first exported, which cannot be undone. Then those of any
/// success get their paths below the agent's root, from where they are withdrawn if the log rejects the result.
/// </summary>
internal sealed class PublishStage(AttemptScope attempt)
{
    // The new URLs of the files that were in the way of its uploads.
    private readonly HashSet<string> _kept = [];

    /// <summary>The warning about the files that its uploads have set aside; empty for none.</summary>
    internal string KeptWarning => KeptFiles.WarningOf(_kept);

    private AttemptServices Services => attempt.Services;

    private bool HasDestinations => DestinationIndex.DestinationsOf(attempt.Spec).Any()
        || attempt.Workspace.Outputs.Any(place => place.Ref is DataRef.Uri);

    /// <summary>Claims the destinations, uploads to the external ones, and adds the outputs to the cache.</summary>
    /// <exception cref="SwarmException">A destination is taken, an upload failed, or they are too large.</exception>
    internal async ValueTask<AttemptResult> ExportAsync(CollectedOutputs outputs, CancellationToken cancellationToken)
    {
        OutputManifest manifest = outputs.Recorded.Manifest;
        if (Services.Processes.Limits.CheckOutputSize(manifest.TotalBytes) is { } tooMuch)
        {
            throw new SwarmException(ErrorCode.OutputRejected, tooMuch);
        }

        await UploadAsync(manifest, cancellationToken);
        if (outputs.ReuseKey is { } key)
        {
            await Services.Fabric.Store.AddValueAsync(manifest, attempt.Pins, cancellationToken);
            Services.Staging.Cache.Add(key, outputs.Files);
        }

        if (attempt.Spec.IsIntermediate)
        {
            Services.Fabric.CollectGarbage();
        }

        attempt.Meter.AddKeeping(outputs.Started);
        ActivityOutcome.Succeeded succeeded = outputs.Warnings.Aggregate(
            new ActivityOutcome.Succeeded(manifest, attempt.Meter.Figures), (all, one) => all.WithWarning(one));
        succeeded = LeftoverKeeper.AddTo(succeeded, outputs.Leftovers).WithWarning(CheckOutputFolder(outputs.Files))
            .WithWarning(KeptWarning);
        succeeded = outputs.HasPrinted
            ? succeeded with { Facts = succeeded.Facts with { HasPrinted = true } } : succeeded;
        return new AttemptResult(succeeded) { Items = outputs.Recorded.Items, Provenance = outputs.Provenance };
    }

    /// <summary>Publishes the outputs of a success. If that fails, the destinations are as they were.</summary>
    internal async ValueTask<AttemptResult> PublishAsync(AttemptResult result, CancellationToken cancellationToken)
    {
        if (result is not { Outcome: ActivityOutcome.Succeeded succeeded, Items.Count: > 0 })
        {
            return result;
        }

        Publication? publication = null;
        try
        {
            // A hit in the cache uploads nothing, so it has claimed nothing yet.
            if (succeeded.Figures.IsReused && attempt.Order.Reuse is null)
            {
                await WhileHeldAsync(
                    succeeded.Outputs, () => ClaimAsync(succeeded.Outputs, cancellationToken), cancellationToken);
            }

            FiringFiles? firing = Services.Destinations is { } destinations
                ? await destinations.Overwrites.FindFiringAsync(attempt.Order, cancellationToken) : null;
            await WhileHeldAsync(
                succeeded.Outputs,
                async () => publication = await Services.Staging.Publisher.PublishAsync(
                    result.Items, attempt.Workspace.Root, attempt.Order, firing, cancellationToken),
                cancellationToken);
            succeeded = succeeded.WithWarning(KeptFiles.WarningOf(publication?.Kept ?? []));
            if (Services.Destinations is { } guard && publication is not null)
            {
                await guard.CheckReplacedAsync(attempt.Order, succeeded.Outputs, publication, cancellationToken);
                succeeded = succeeded.WithWarning(await guard.Overwrites.ReportAsync(
                    attempt.Order, succeeded.Outputs, publication, cancellationToken));
            }

            return result with { Outcome = succeeded, Publication = publication };
        }
        catch (OperationCanceledException)
        {
            publication?.Withdraw();
            throw;
        }
        catch (SwarmException failure)
        {
            publication?.Withdraw();

            // A reuse check that fails makes the activity run, which reports the failure if it persists.
            return new AttemptResult(FailureOf(failure, succeeded));
        }
    }

    /// <summary>Claims the destinations of outputs, and only then uploads to the external ones.</summary>
    /// <exception cref="SwarmException">A destination is taken, or an upload failed.</exception>
    internal async ValueTask UploadAsync(OutputManifest manifest, CancellationToken cancellationToken)
    {
        if (!HasDestinations)
        {
            return;
        }

        HashSet<DataRef> sent = [];
        async Task SendAsync() => await Services.Staging.Sender.SendAsync(
            attempt.Workspace, await ClaimAsync(manifest, cancellationToken), sent, _kept, cancellationToken);
        try
        {
            await WhileHeldAsync(manifest, SendAsync, cancellationToken);
        }
        catch (SwarmException broken) when (broken is { Code: ErrorCode.TransferFailed, Outage: null })
        {
            // A server that goes down during an upload breaks it in many ways. The next connection shows the cause.
            await WhileHeldAsync(manifest, SendAsync, cancellationToken);
        }
        catch (SwarmException refused) when (refused.Code == ErrorCode.PeerRefused)
        {
            // Another agent may have a key that the destination accepts.
            bool mayRetry = await Services.HasUntriedAgent(attempt.Order.Activity, cancellationToken);
            throw new SwarmException(mayRetry ? refused.Code : ErrorCode.NotAllowed, refused.Message, refused);
        }
    }

    /// <summary>Has the outputs and logs copied. A success waits for the disk space that listing them needs.</summary>
    /// <returns>The final outcome.</returns>
    internal async Task<ActivityOutcome> CopyAsync(
        ActivityOutcome outcome,
        Func<RunOrder, ActivityOutcome, CancellationToken, Task<ActivityOutcome>> copy,
        CancellationToken cancellationToken)
    {
        if (outcome is not ActivityOutcome.Succeeded succeeded)
        {
            return await copy(attempt.Order, outcome, cancellationToken);
        }

        try
        {
            await WaitOf(succeeded.Outputs, cancellationToken)
                .RunAsync(async () => outcome = await copy(attempt.Order, succeeded, cancellationToken));
            return outcome;
        }
        catch (Exception end) when (end is OperationCanceledException or ChannelClosedException)
        {
            return succeeded.WithWarning("it has only one copy, because its agent stopped while its disk was full");
        }
        catch (SwarmException failure)
        {
            return FailureOf(failure, succeeded) with { Outage = failure.Outage };
        }
    }

    private static ActivityOutcome.Failed FailureOf(SwarmException failure, ActivityOutcome.Succeeded run) =>
        new(failure.Code, failure.Message, run.Figures) { Facts = failure.Facts };

    private ResultWait WaitOf(OutputManifest manifest, CancellationToken cancellationToken) =>
        new(attempt, HasDestinations ? DestinationGuard.NoteOf(manifest) : StatusNote.None, cancellationToken);

    // The agent creates that folder, so it is never a missing output.
    private string CheckOutputFolder(IReadOnlyList<OutputFile> files) =>
        attempt.Spec.OutputDirectory is { } folder
        && attempt.Workspace.OutputNamed(folder.BaseName) is { } place && place.WorkPath == attempt.Workspace.OutputDir
        && !attempt.Spec.OptionalOutputs.Contains(place.Ref)
        && !files.Any(file => !file.IsDirectory && RefPath.IsWithin(file.Path, folder.BaseName))
            ? $"it left no file in its output folder '{Printable.Of(folder.ToString())}'; write to $SWARM_OUTPUTDIR, "
                + "or declare .MayWrite(\"@outputdir\")"
            : "";

    // An agent that has lost contact must not replace what a later attempt has published.
    private Task WhileHeldAsync(OutputManifest manifest, Func<Task> step, CancellationToken cancellationToken) =>
        WaitOf(manifest, cancellationToken)
            .RunAsync(async () =>
            {
                await attempt.ConfirmHeldAsync(cancellationToken);
                await step();
            });

    private async Task<IReadOnlySet<(DataRef Output, string Below)>?> ClaimAsync(
        OutputManifest manifest, CancellationToken cancellationToken) =>
        Services.Destinations is not { } guard ? null
        : (await guard.ClaimAsync(attempt.Order, manifest, ActivityState.StagingIn, cancellationToken))
            .Concat(await guard.Overwrites.FindNewerUploadsAsync(attempt.Order, manifest, cancellationToken))
            .ToHashSet();
}
