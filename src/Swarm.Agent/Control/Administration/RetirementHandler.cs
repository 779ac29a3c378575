using System.Runtime.CompilerServices;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Copies;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control.Administration;

/// <summary>Moves what only this agent holds to other agents, so that it can leave for good.</summary>
internal sealed class RetirementHandler(
    LocalAgentInfo facts,
    ICoreReader reader,
    AgentProcessState state,
    DiskContentStore store,
    IBlobSource peers,
    CopyFinder finder,
    CopyKeeper keeper,
    CopySetBuilder builder,
    CopyPlacer placer,
    ILogger<RetirementHandler> logger)
{
    private static readonly TimeSpan s_progressInterval = TimeSpan.FromSeconds(5);

    /// <exception cref="SwarmException">Something would be lost. The agent then keeps running.</exception>
    internal async IAsyncEnumerable<V1.RetireProgress> RetireAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        await RequireDispensableAsync(cancellationToken);
        await state.Mailbox.PostAsync(new AgentInput.Operator(OperatorCommand.Drain), cancellationToken);
        TimeSpan wait = TimeSpan.FromMilliseconds(200);
        while (!await reader.WaitAsync(core => core.IsDraining && core.Queries.IsIdle, wait, cancellationToken))
        {
            int running =
                await reader.QueryAsync((core, _) => core.Queries.Running + core.Queries.Queued, cancellationToken);
            yield return new V1.RetireProgress { Running = running };
            await RequireDrainingAsync(cancellationToken);
            wait = s_progressInterval;
        }

        bool isDone = false;
        keeper.IsRetiring = true;
        try
        {
            await builder.BuildMissingAsync(await finder.BeginSurveyAsync(cancellationToken), cancellationToken);
            long sizeBytes = store.Copies.All.Sum(set => set.Bytes);
            yield return new V1.RetireProgress { SizeBytes = sizeBytes };
            await MoveAsync(cancellationToken);
            await RequireDrainingAsync(cancellationToken);
            isDone = true;
            yield return new V1.RetireProgress { SizeBytes = sizeBytes, Warning = placer.DescribeShortfall() };
        }
        finally
        {
            keeper.IsRetiring = isDone;
        }
    }

    private async Task RequireDispensableAsync(CancellationToken cancellationToken)
    {
        int others = await reader.QueryAsync(
            (core, _) => core.Queries.View.Members.Count(member => member.Agent != facts.Agent), cancellationToken);
        string? refusal = others == 0 ? "no other agent is running that could take its results; start one first"
            : state.OwnsBroker()
                ? "it keeps the swarm's log. Move that to other agents first: see 'swarm pool status', "
                    + "'swarm pool replicate' and 'swarm pool replace'"
            : null;
        if (refusal is not null)
        {
            throw new SwarmException(ErrorCode.PeerRefused, $"agent {facts.Agent} cannot retire: {refusal}");
        }
    }

    private async Task RequireDrainingAsync(CancellationToken cancellationToken)
    {
        if (!await reader.QueryAsync((core, _) => core.IsDraining, cancellationToken))
        {
            throw new SwarmException(
                ErrorCode.PeerRefused, $"agent {facts.Agent} has not retired, because it was told to resume its work");
        }
    }

    private async Task MoveAsync(CancellationToken cancellationToken)
    {
        if (await placer.RestoreAsync(cancellationToken) is [var (set, why), ..])
        {
            throw NotMoved($"results of campaign {set.Campaign}: {why}");
        }

        Digest[] working = [.. await FindWorkingDataAsync(cancellationToken)];
        if (await new OutputEvacuator(reader, store, peers, logger).ReplicateAsync(working, cancellationToken) > 0)
        {
            throw NotMoved("some intermediate outputs, checkpoints or large input files; its log says why");
        }
    }

    private SwarmException NotMoved(string what) => new(
        ErrorCode.PeerRefused,
        $"agent {facts.Agent} has not retired, because no other agent took {what}. Remove the cause and retire it "
        + $"again, or let it work on with 'swarm agent drain {facts.Agent} --resume'");

    // What unfinished campaigns and triggers still need. The log tells the new holders for how long to keep it.
    private async Task<IEnumerable<Digest>> FindWorkingDataAsync(CancellationToken cancellationToken)
    {
        (OutputManifest[] manifests, CarriedFile[] files) = await reader.QueryAsync(
            (core, _) =>
            {
                CampaignQueries[] open = [.. core.Queries.Campaigns.Select(id => core.Queries.Find(id)!)
                    .Where(campaign => campaign.State != ActivityState.Completed)];
                return (
                    open.SelectMany(campaign => campaign.Checkpoints.Concat(IntermediatesOf(campaign))).ToArray(),
                    open.SelectMany(campaign => campaign.Graph.Files)
                        .Concat(core.Queries.Triggers.All.SelectMany(trigger => trigger.Definition.Files)).ToArray());
            },
            cancellationToken);
        return manifests.SelectMany(manifest => ContentProtection.DigestsOf(manifest, store.TryOpen)).Concat(files
            .Where(file => file.SizeBytes > ContentNeeds.MaxInBrokerBytes || file.Source.Length > 0)
            .Select(file => file.Digest));
    }

    private static IEnumerable<OutputManifest> IntermediatesOf(CampaignQueries campaign) =>
        Enumerable.Range(0, campaign.Graph.Activities.Count)
            .Where(index => campaign.Graph.Activities[index].IsIntermediate
                && !LedgerContentNeeds.IsSpentIntermediate(campaign, index))
            .Select(index => campaign.Activity(index).Outputs).OfType<OutputManifest>();
}
