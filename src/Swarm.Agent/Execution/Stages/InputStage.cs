using Swarm.Agent.Execution.Context;
using Swarm.Agent.Execution.Environments;
using Swarm.Agent.Execution.Executors;
using Swarm.Agent.Programs;
using Swarm.Agent.Staging;
using Swarm.Agent.Staging.Inputs;
using Swarm.Agent.Staging.Transfers;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Plugins;

namespace Swarm.Agent.Execution.Stages;

/// <summary>The first stage: creates the workspace, and provides the inputs, the software and the checkpoint.</summary>
/// <param name="prefetched">The fetch that began while it waited for resources, with its bytes; null for none.</param>
internal sealed class InputStage(
    AttemptScope attempt, IActivityPlugin plugin, IExecutor executor, Task<long>? prefetched)
{
    private AttemptServices Services => attempt.Services;

    private ActivitySpec Spec => attempt.Spec;

    private bool NeedsFolder => Spec.Inputs.Count > 0 || Spec.Outputs.Count > 0 || plugin.NeedsFolder(Spec)
        || Spec.Checkpoint is not null || EnvironmentOptions.AreUsedBy(Spec);

    /// <param name="cancellationToken">Cancels staging; shared transfers continue.</param>
    /// <exception cref="SwarmException">The activity is refused here, or the disk is full.</exception>
    /// <exception cref="StagingEndedException">An input is unavailable.</exception>
    internal async ValueTask<StagedAttempt> StageAsync(CancellationToken cancellationToken)
    {
        if (EnvironmentRules.ProblemsOf(Spec, plugin).FirstOrDefault() is { } problem)
        {
            throw new SwarmException(ErrorCode.PluginRefused, problem);
        }

        StagedAttempt staged = new(
            StagedInputs.FoundIn(attempt.Workspace, attempt.Watch),
            AttemptSecrets.Of(attempt.Order, Services.Options),
            ResolvedEnvironment.None,
            StagedDigests.None);
        staged = NeedsFolder ? await AddInputsAsync(staged, cancellationToken) : staged;
        staged = EnvironmentOptions.AreUsedBy(Spec) ? await AddSoftwareAsync(staged, cancellationToken) : staged;
        StagedDigests digests = await StagedDigests.OfAsync(
            Spec, staged.Inputs.Plans, Services.Digests, staged.Software.Identity, cancellationToken);
        attempt.BeginCheckpoints(digests);
        string note = attempt.Checkpointer is { } checkpointer
            ? await RestoreAsync(checkpointer, cancellationToken) : EarlierJobs.TakeOver(attempt, staged.Inputs);
        return staged with { Digests = digests, StartNote = StatusNote.Of(note) };
    }

    private async ValueTask<StagedAttempt> AddInputsAsync(StagedAttempt staged, CancellationToken cancellationToken)
    {
        bool isFileless = FilelessCalls.MayAnswer(Spec);
        if (isFileless && Services.Staging.Spares.Take(attempt.Workspace, attempt.Watch) is { } spare)
        {
            attempt.SetReusable(spare);
            Digest? key = await Services.Staging.Cache.KeyOfAsync(attempt.Order, spare.Inputs.Plans, cancellationToken);
            return staged with { Inputs = spare.Inputs, ReuseKey = key };
        }

        attempt.Workspace.Create();
        await Services.Staging.Publisher.CheckDestinationsAsync(attempt.Workspace, cancellationToken);
        InputSharing sharing = Spec.Inputs.Any(input => input.IsReadOnly) && plugin.SharesInputs(Spec)
            ? await executor.GetSharingAsync(cancellationToken) : default;
        sharing = sharing with { HasNoPrograms = executor.CopiesWorkspace || PluginTraits.StartsNoProgram(Spec) };
        long start = attempt.Meter.Start();
        await (prefetched is { IsCompleted: false } ? attempt.ReportStagingAsync("") : default);
        long prefetchedBytes = prefetched is null ? 0 : await prefetched.WaitAsync(cancellationToken);
        TransferTracker transfers = attempt.TrackTransfers();
        try
        {
            staged = await MaterialiseAsync(staged, sharing, transfers, cancellationToken);
            attempt.Meter.AddStaging(start, prefetchedBytes + transfers.Bytes);
            if (isFileless && SpareWorkspaces.Describe(staged.Inputs) is { } content)
            {
                attempt.SetReusable(content);
            }

            return staged;
        }
        catch (StagingEndedException ended)
        {
            attempt.Meter.AddStaging(start, prefetchedBytes + transfers.Bytes);
            if (ended is { Outcome: ActivityOutcome.Failed here, FinalCode: { } final }
                && !await Services.HasUntriedAgent(attempt.Order.Activity, cancellationToken))
            {
                throw new SwarmException(final, here.Message) { Facts = here.Facts };
            }

            throw;
        }
    }

    private async ValueTask<StagedAttempt> MaterialiseAsync(
        StagedAttempt staged, InputSharing sharing, TransferTracker transfers, CancellationToken cancellationToken)
    {
        (RunOrder order, DataFabric fabric) = (attempt.Order, Services.Fabric);
        fabric.Guard.RequireWritable(order.Owner, attempt.Workspace.Outputs.Select(place => place.PublishedPath));
        fabric.RequireSenders(Spec);
        await (Spec.IsIntermediate ? fabric.ThrottleProducerAsync(cancellationToken) : Task.CompletedTask);
        long beganNanos = order.Inputs.Count > 0 ? WriteWindow.Now(Services.Staging.Time) : 0;
        (IReadOnlyList<PlannedFile>[] plans, string[] warnings) =
            Spec.Inputs.Count == 0 ? ([], []) : await FetchAsync(transfers, cancellationToken);
        Digest? reuseKey = await Services.Staging.Cache.KeyOfAsync(order, plans, cancellationToken);
        StagedInputs inputs = plans.Length == 0 ? staged.Inputs : await PlaceAsync(plans, sharing, cancellationToken);
        inputs = inputs with { BeganNanos = beganNanos, Warnings = [.. inputs.Warnings, .. warnings] };
        return staged with { Inputs = inputs, ReuseKey = reuseKey };
    }

    private async ValueTask<(IReadOnlyList<PlannedFile>[] Plans, string[] Warnings)> FetchAsync(
        TransferTracker transfers, CancellationToken cancellationToken)
    {
        RunOrder order = attempt.Order;
        if (order.Inputs.Keys.Any(producer => order.Graph.Activities[producer].IsIntermediate))
        {
            Services.Fabric.CollectGarbage();
        }

        InputPlanner planner = Services.Fabric.PlannerFor(order, attempt.Pins, transfers);
        IReadOnlyList<PlannedFile>[] plans = await planner.PlanAllAsync(Spec.Inputs, cancellationToken);

        // Several writers of one @agentdir folder may have put the same file there.
        HashSet<(string, Digest?)> seen = [];
        for (int i = 0; i < Math.Min(ActivityFolders.CountPathInputs(Spec), plans.Length); i++)
        {
            plans[i] = [.. plans[i].Where(file => seen.Add((file.Target, file.Digest)))];
        }

        return (plans, [.. planner.Warnings]);
    }

    private async ValueTask<StagedInputs> PlaceAsync(
        IReadOnlyList<PlannedFile>[] plans, InputSharing sharing, CancellationToken cancellationToken)
    {
        EarlierElements earlier = new(attempt);
        await earlier.CheckSharedInputsAsync();
        DataFabric fabric = Services.Fabric;
        InputPlacer placer = new(attempt.Workspace, fabric.Store, plans, sharing, attempt.Watch, Services.Staging.Time);
        StagedInputs inputs = await placer.PlaceAsync(cancellationToken);
        await earlier.CompareInputsAsync(inputs, cancellationToken);
        if (attempt.Order.Graph.Settings.KeptAtSite.Count > 0 && await fabric.Sites.IsAnyLinkedAsync(cancellationToken))
        {
            KeptInputs.Note(attempt.Workspace, plans, fabric.Guard);
        }

        return inputs;
    }

    private async ValueTask<StagedAttempt> AddSoftwareAsync(StagedAttempt staged, CancellationToken cancellationToken)
    {
        long start = attempt.Meter.Start();
        ResolvedEnvironment software = await Services.Software.ResolveAsync(
            attempt.Order, attempt.Pins, attempt.ReportStagingAsync, cancellationToken);
        attempt.Meter.AddStaging(start, bytes: 0);
        attempt.Meter.SetEnvironment(software.Description);

        // The cache is shared by all owners, but the same name may be another secret for each.
        string owner = staged.Secrets.IsEmpty ? "" : attempt.Order.Owner.Name;
        return staged.NarrowReuse($"{software.Identity} {owner}") with { Software = software };
    }

    private async ValueTask<string> RestoreAsync(Checkpointer checkpointer, CancellationToken cancellationToken)
    {
        long start = attempt.Meter.Start();
        TransferTracker transfers = attempt.TrackTransfers();
        string note = await checkpointer.RestoreAsync(
            attempt.CheckpointFilesIn(attempt.Workspace, attempt.Watch, transfers), cancellationToken);
        attempt.Meter.AddStaging(start, transfers.Bytes);
        return note;
    }
}
