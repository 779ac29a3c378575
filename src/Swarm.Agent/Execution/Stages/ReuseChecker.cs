using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Outputs;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;

namespace Swarm.Agent.Execution.Stages;

/// <summary>
/// Checks what the log cannot know about an earlier result: that the outside inputs are unchanged and that the outputs
/// still exist. If so, the attempt adopts the outputs. No input is copied and no program is started. In a campaign that
/// continues another, the result stands whatever has changed since.
/// </summary>
internal sealed class ReuseChecker(
    DataFabric fabric,
    InputDigests digests,
    EnvironmentResolver environments,
    AgentId agent,
    Func<CampaignId, CancellationToken, Task<string?>> getOwnerError,
    TimeProvider time) : IDisposable
{
    private const int MaxConcurrent = 16;

    private readonly SemaphoreSlim _slots = new(MaxConcurrent);

    /// <inheritdoc/>
    public void Dispose() => _slots.Dispose();

    /// <summary>Succeeds with the earlier outputs, or releases the attempt with the reason why it has to run.</summary>
    internal async Task<AttemptResult> CheckAsync(
        AttemptScope attempt, ReuseCandidate candidate, CancellationToken cancellationToken)
    {
        await _slots.WaitAsync(cancellationToken);
        long start = time.GetTimestamp();
        TransferTracker transfers = attempt.TrackTransfers();
        ResolvedEnvironment environment = ResolvedEnvironment.None;
        PublishStage publish = new(attempt);
        RecordedOutputs? adopted = null;
        Outage? outage = null;
        string? reason;
        try
        {
            environment = await environments.ResolveAsync(
                attempt.Order, attempt.Pins, _ => attempt.ReportStagingAsync(""), cancellationToken);
            reason = await getOwnerError(candidate.Activity.Campaign, cancellationToken) is { } error
                    ? $"the owner of {candidate.Activity.Campaign} is not trusted: {error}"
                : attempt.Order.Graph.Settings.Continues is not null && !candidate.ChecksHost ? null
                : CheckHost(attempt.Spec, candidate, environment)
                    ?? await FindChangedInputAsync(attempt, candidate, transfers, cancellationToken);
            adopted = reason is null
                ? await AdoptAsync(attempt, publish, candidate, transfers, cancellationToken) : null;
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException)
        {
            reason = $"its earlier result could not be checked: {failure.Message}";
            outage = (failure as SwarmException)?.Outage;
        }
        finally
        {
            _slots.Release();
        }

        if (!attempt.Workspace.IsCreated)
        {
            // Nothing will be published, which is where the pins of an attempt are otherwise released.
            attempt.Pins.Dispose();
        }

        if (adopted is null)
        {
            string why = Printable.Of(reason ?? "no agent holds its outputs any more", 500);
            return new AttemptResult(new ActivityOutcome.Released(ErrorCode.InputMissing, why) { Outage = outage });
        }

        long micros = (long)time.GetElapsedTime(start).TotalMicroseconds;
        RunFigures figures = new(transfers.Bytes, micros) { IsReused = true, Environment = environment.Description };

        // The log has its value already.
        OutputManifest outputs = candidate.Outputs.WithoutContent();
        ActivityOutcome.Succeeded reused = new(outputs, figures);
        return new AttemptResult(reused.WithWarning(publish.KeptWarning)) { Items = adopted.Items };
    }

    private string? CheckHost(ActivitySpec spec, ReuseCandidate candidate, ResolvedEnvironment environment)
    {
        // The log does not ask for this check if it found the result in a resumed campaign.
        if (!candidate.ChecksHost && !spec.IsRepeatable)
        {
            // The earlier run may have been repeatable.
            return environment.Identity is not { } identity || candidate.Provenance.Host == identity
                || candidate.Provenance.Host == InputDigests.HostOf(spec, identity)
                ? null : "its modules, conda packages or image changed";
        }

        if (candidate.Provenance.Host is not { } host)
        {
            return "its program was not recorded, because the earlier run was not repeatable, had a warning or used "
                + "a worker's own programs";
        }

        return InputDigests.HostOf(spec, environment.Identity) == host
            ? null : $"its program or environment on {agent} changed";
    }

    private Task<string?> FindChangedInputAsync(
        AttemptScope attempt, ReuseCandidate candidate, TransferTracker transfers, CancellationToken cancellationToken)
    {
        InputPlanner planner = fabric.PlannerFor(attempt.Order, attempt.Pins, transfers);
        return FindChangedInputAsync(attempt.Spec, candidate, planner, digests, agent, cancellationToken);
    }

    /// <summary>Says which outside input differs from what an earlier run read; null if none does.</summary>
    internal static async Task<string?> FindChangedInputAsync(
        ActivitySpec spec,
        ReuseCandidate candidate,
        InputPlanner planner,
        InputDigests digests,
        AgentId agent,
        CancellationToken cancellationToken)
    {
        ActivityInput[] inputs = [.. spec.Inputs.Where(Provenance.IsOutside)];
        List<IReadOnlyList<PlannedFile>> plans = [];
        foreach (ActivityInput input in inputs)
        {
            try
            {
                plans.Add(await planner.PlanAsync(input, cancellationToken));
            }
            catch (StagingEndedException ended)
            {
                string why = $"the input '{input.Name}' could not be read on {agent}";
                return ended.Outcome.Outage is { IsConfirmed: true } outage && !planner.IsForecast
                    ? throw new SwarmException(ErrorCode.InputMissing, why) { Outage = outage } : why;
            }
        }

        // An input that went to a linked site is known by its content, whatever its size.
        ActivitySpec hashed = candidate.Provenance.IsAtHome ? spec with { IsRepeatable = true } : spec;
        IReadOnlyList<Digest> now = await digests.OfOutsideAsync(hashed, plans, cancellationToken);
        for (int i = 0; i < now.Count; i++)
        {
            if (i >= candidate.Provenance.Inputs.Count || now[i] != candidate.Provenance.Inputs[i])
            {
                bool coversMore = i == now.Count - 1 && inputs.Length > now.Count;
                return $"the input '{inputs[i].Name}'{(coversMore ? " or a later one" : "")} changed";
            }
        }

        return null;
    }

    // Returns null if no agent holds the outputs.
    private async Task<RecordedOutputs?> AdoptAsync(
        AttemptScope attempt,
        PublishStage publish,
        ReuseCandidate candidate,
        TransferTracker transfers,
        CancellationToken cancellationToken)
    {
        RunOrder order = attempt.Order;
        RecordedOutputs adopted = RecordedOutputs.None;
        if (candidate is { NeedsOutputs: true, Outputs: { Count: > 0, Content: null } })
        {
            ManifestFetcher fetcher =
                fabric.ManifestFetcherFor(order.Activity.Campaign, attempt.Pins, transfers, candidate.Activity);
            IReadOnlyList<OutputFile> files;
            try
            {
                files = await fetcher.FetchAsync(candidate.Outputs, cancellationToken);
            }
            catch (SwarmException missing) when (missing.Code == ErrorCode.InputMissing)
            {
                return null;
            }

            attempt.Workspace.Create();
            adopted = await attempt.RecordAsync(new StoredOutputs(files), cancellationToken);
            await PlaceUploadsAsync(attempt, files, fabric.Store, cancellationToken);
            await publish.UploadAsync(candidate.Outputs, cancellationToken);
        }

        // The logs of the run that made the outputs, if it ran here.
        AgentFolders folders = fabric.Folders;
        folders.Working.Prepare(order.Activity.Campaign);
        FileCalls.TryLink(folders.OutputLog(candidate.Activity, candidate.Attempt), attempt.Workspace.OutputLog);
        FileCalls.TryLink(folders.ErrorLog(candidate.Activity, candidate.Attempt), attempt.Workspace.ErrorLog);
        return adopted;
    }

    // The copy outside the swarm may have been removed or overwritten since.
    private static async Task PlaceUploadsAsync(
        AttemptScope attempt,
        IReadOnlyList<OutputFile> files,
        DiskContentStore store,
        CancellationToken cancellationToken)
    {
        foreach (OutputPlace place in attempt.Workspace.Outputs.Where(place => place.Ref is DataRef.Uri))
        {
            foreach (OutputFile file in files.Where(file => RefPath.IsWithin(file.Path, place.Ref.BaseName)))
            {
                string target = SafePath.Prepare(Path.GetDirectoryName(place.WorkPath)!, file.Path);
                if (file.IsDirectory)
                {
                    Directory.CreateDirectory(target);
                }
                else
                {
                    await store.LinkIntoAsync(file.Digest, target, file.Executable, cancellationToken);
                }
            }
        }
    }
}
