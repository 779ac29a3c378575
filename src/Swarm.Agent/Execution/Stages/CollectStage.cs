using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Execution.Stages;

/// <summary>The third stage: checks that the inputs were not changed, and takes the outputs into the store.</summary>
internal sealed class CollectStage(AttemptScope attempt)
{
    private const int MaxPathLength = 300;

    private AttemptServices Services => attempt.Services;

    /// <summary>Takes the cached outputs of an identical activity; null if it must run.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal async ValueTask<AttemptResult?> TryReuseAsync(StagedAttempt staged, CancellationToken cancellationToken)
    {
        if (staged.ReuseKey is not { } key
            || Services.Staging.Cache.FindFor(attempt.Order, key, attempt.Pins) is not { } files)
        {
            return null;
        }

        RecordedOutputs outputs = SmallValue.TryReuse(attempt, files)
            ?? await attempt.RecordAsync(new StoredOutputs(files, staged.Inputs.BeganNanos), cancellationToken);
        RunFigures figures = attempt.Meter.Figures with { IsReused = true };
        return new AttemptResult(new ActivityOutcome.Succeeded(outputs.Manifest, figures))
        {
            Items = outputs.Items,
            Provenance = staged.Digests.Provenance,
        };
    }

    /// <summary>
    /// Checks the inputs that were read in place. An activity that starts at most once cannot run again, so it keeps
    /// its outputs.
    /// </summary>
    /// <returns>The warning of such an activity about a changed input; null if there is none.</returns>
    /// <exception cref="SwarmException">An input has changed, so that another attempt has to follow.</exception>
    /// <exception cref="StagingEndedException">A user's file has changed since the campaign first read it.</exception>
    internal async ValueTask<string?> FindChangedInputAsync(ProgramResult ran, CancellationToken cancellationToken)
    {
        if (!attempt.Spec.Inputs.Any(input => input.IsReadOnly))
        {
            return null;
        }

        if (!attempt.Spec.StartsOnce)
        {
            InputPlanner planner = Services.Fabric.PlannerFor(attempt.Order, attempt.Pins, TransferTracker.Silent());
            await InputVersions.RequireUserFilesUnchangedAsync(attempt.Spec, planner, cancellationToken);
        }

        if (InputVersions.FindChanged(attempt.Spec, ran.Staged.Inputs.Plans) is not { } path)
        {
            return null;
        }

        string problem =
            $"its input '{Printable.Of(path, MaxPathLength)}' changed while it ran, so it may have read two versions";
        if (attempt.Spec.StartsOnce)
        {
            return $"{problem}; its outputs were kept, because it starts at most once";
        }

        // A trigger's campaign must read the version that fired it.
        await ran.Staged.Inputs.Watch.RequireUnchangedAsync();
        attempt.Workspace.DiscardElements();
        throw new SwarmException(ErrorCode.ChecksumMismatch, problem)
        {
            Facts = StatusFacts.Of(StatusCause.ChangedInput),
        };
    }

    /// <param name="changedInput">The result of <see cref="FindChangedInputAsync"/>.</param>
    /// <exception cref="SwarmException">
    /// A shared input was changed, an output is missing or of an unsupported type, or the disk is full.
    /// </exception>
    internal async ValueTask<CollectedOutputs> CollectAsync(
        ProgramResult ran, string? changedInput, CancellationToken cancellationToken)
    {
        long start = attempt.Meter.Start();
        ResultWait wait = new(attempt, StatusNote.None, cancellationToken);
        string linkWarning = "";
        if (EngineProjects.IsProject(attempt.Spec))
        {
            // Storing changes the files and their times, so no later attempt may continue with them.
            attempt.Workspace.DiscardElements();
            linkWarning =
                ran.Staged.Secrets.Mask(new ProjectCopy(attempt.Workspace).RemoveStrayLinks(ran.Staged.Inputs.Layout));
        }

        RecordedOutputs? recorded = SmallValue.TryCollect(attempt, ran.Answer);
        StoredOutputs stored =
            recorded is null ? await StoreAsync(ran, wait, cancellationToken) : new(recorded.Manifest.Files!);

        // An output may be a renamed or linked input, which its other readers can change until it is stored.
        string sharingWarning = await ran.Staged.Inputs.Watch.RequireUnchangedAsync();
        IReadOnlyList<OutputFile> files = await RemadeOutputs.AsBeforeAsync(
            stored.Files, attempt.Order.EarlierOutputs, list => Services.Fabric.ReadListAsync(list, cancellationToken));
        if (recorded is null)
        {
            await wait.RunAsync(
                async () => recorded = await attempt.RecordAsync(stored with { Files = files }, cancellationToken));
        }

        if (ran.Answer is not null && !attempt.Spec.StartsOnce && attempt.Reusable is { } content)
        {
            Services.Staging.Spares.Offer(attempt.Workspace, content);
        }

        // Without digests, no later run reuses the result.
        (Digest? reuseKey, Provenance? provenance) = changedInput is null ? ReuseOf(ran) : default;
        string[] warnings =
        [
            ran.PluginWarning, ran.ProcessWarning, changedInput ?? "", sharingWarning, .. ran.Staged.Inputs.Warnings,
            linkWarning,
        ];
        return new CollectedOutputs(files, recorded!, reuseKey, provenance, warnings, start)
        {
            Leftovers = LeftoverKeeper.Keep(attempt, ran.Staged, files),
            HasPrinted = ran.HasPrinted,
        };
    }

    private async ValueTask<StoredOutputs> StoreAsync(
        ProgramResult ran, ResultWait wait, CancellationToken cancellationToken)
    {
        StagedInputs inputs = ran.Staged.Inputs;
        try
        {
            return await Services.Staging.Collector.CollectAsync(
                inputs.Layout, inputs.BeganNanos, ran.Hashed, attempt.Pins, wait.RunAsync, attempt.Recorder.KeepStatus,
                cancellationToken);
        }
        catch (SwarmException missing) when (missing.Code == ErrorCode.OutputMissing && ran.ProcessWarning.Length > 0)
        {
            throw new SwarmException(missing.Code, $"{missing.Message}\n{ran.ProcessWarning}", missing);
        }
    }

    // After a warning files may be missing or doubled, and a run that reused them as repeatable would not be warned.
    private (Digest? Key, Provenance? Provenance) ReuseOf(ProgramResult ran)
    {
        StagedDigests digests = ran.Staged.Digests;
        return ran is { PluginWarning: "", ProcessWarning: "" }
            ? (ran.Staged.ReuseKey, digests.Provenance)
            : (null, (attempt.Spec.IsRepeatable ? digests.WithoutHost() : digests).Provenance);
    }
}
