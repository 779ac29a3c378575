using System.Threading.Channels;
using Swarm.Agent.Runtime;
using Swarm.Core;
using Swarm.Core.Queries;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Reads the content needs from the ledger, between two steps of the agent loop. They are unknown until this agent is a
/// member, because it may not have read the whole log.
/// </summary>
internal sealed class LedgerContentNeeds(AgentId self, ICoreReader reader, TimeProvider time) : IContentNeeds
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(10);

    /// <summary>
    /// The archived campaigns that are still open, whose intermediate outputs may be left. Called on the event loop.
    /// </summary>
    internal required Func<IEnumerable<CampaignQueries>> RecentlyArchived { get; init; }

    /// <summary>Whether an activity's outputs are intermediate and all their readers have completed.</summary>
    internal static bool IsSpentIntermediate(CampaignQueries campaign, int activity) =>
        campaign.Graph.Activities[activity].IsIntermediate && IsSpent(campaign, activity);

    /// <inheritdoc/>
    public async ValueTask<ContentNeeds?> GetAsync(CancellationToken cancellationToken)
    {
        if (!reader.IsRunning)
        {
            return null;
        }

        using CancellationTokenSource limit = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        using ITimer timer = time.CreateTimer(_ => limit.Cancel(), null, s_timeout, Timeout.InfiniteTimeSpan);
        try
        {
            return await reader.QueryAsync((core, _) => Read(core), limit.Token);
        }
        catch (Exception ending) when (ending is ChannelClosedException or OperationCanceledException)
        {
            cancellationToken.ThrowIfCancellationRequested();
            return null;
        }
    }

    private ContentNeeds? Read(AgentCore core)
    {
        if (!core.IsWorking)
        {
            return null;
        }

        List<OutputManifest> manifests = [];
        List<OutputManifest> spent = [];
        List<OutputManifest> finalOutputs = [];
        List<OutputManifest> checkpoints = [];
        bool hasIntermediates = false;
        HashSet<Digest> uploads =
        [
            .. core.Queries.Triggers.All.SelectMany(trigger => trigger.Definition.Files)
                .Where(file => file.SizeBytes > ContentNeeds.MaxInBrokerBytes || file.Source.Length > 0)
                .Select(file => file.Digest),
        ];
        foreach (CampaignQueries campaign in
            core.Queries.Campaigns.Select(id => core.Queries.Find(id)!).Concat(RecentlyArchived()))
        {
            bool isOver = campaign.State.IsFinal();
            if (!isOver)
            {
                uploads.UnionWith(campaign.Graph.Files
                    .Where(file => file.SizeBytes > ContentNeeds.MaxInBrokerBytes || file.Source.Length > 0)
                    .Select(file => file.Digest));
                AddOutputs(campaign, core.Queries, manifests);
            }

            hasIntermediates |= Classify(campaign, spent, finalOutputs) && !isOver;

            // Every agent that has a copy keeps it. After the campaign it may be evicted, but a retry can still use it.
            (isOver ? finalOutputs : manifests).AddRange(campaign.Checkpoints);
            spent.AddRange(campaign.SupersededCheckpoints);
            checkpoints.AddRange(campaign.Checkpoints.Concat(campaign.SupersededCheckpoints));
        }

        return new ContentNeeds(manifests, uploads)
        {
            Spent = spent,
            FinalOutputs = finalOutputs,
            Checkpoints = checkpoints,
            HasIntermediates = hasIntermediates,
        };
    }

    // Returns whether more intermediate outputs or checkpoints may be spent later.
    private static bool Classify(
        CampaignQueries campaign, List<OutputManifest> spent, List<OutputManifest> finalOutputs)
    {
        bool isLeft = false;
        for (int i = 0; i < campaign.Graph.Activities.Count; i++)
        {
            bool isIntermediate = campaign.Graph.Activities[i].IsIntermediate;
            bool isSpent = isIntermediate && IsSpent(campaign, i);
            isLeft |= (isIntermediate && !isSpent) || campaign.Graph.Activities[i].Checkpoint is not null;
            if (isSpent == isIntermediate && campaign.Activity(i).Outputs is { Count: > 0 } outputs)
            {
                (isSpent ? spent : finalOutputs).Add(outputs);
            }
        }

        return isLeft;
    }

    private static bool IsSpent(CampaignQueries campaign, int activity)
    {
        ReadOnlySpan<int> readers = campaign.Graph.Children(activity);
        foreach (int reader in readers)
        {
            ActivityState state = campaign.Activity(reader).State;
            bool isUnusedHook = state == ActivityState.Skipped && campaign.State == ActivityState.Completed;

            // A reader of survivors runs again when a gap is filled.
            bool mayRunAgain = campaign.State != ActivityState.Completed && campaign.Graph.OptionalParents.Any(reader);
            if ((state != ActivityState.Completed && !isUnusedHook) || mayRunAgain)
            {
                return false;
            }
        }

        return readers.Length > 0;
    }

    private void AddOutputs(CampaignQueries campaign, CoreQueries reading, List<OutputManifest> manifests)
    {
        for (int i = 0; i < campaign.Graph.Activities.Count; i++)
        {
            ActivitySnapshot activity = campaign.Activity(i);
            bool isOurs = activity is { Outputs.Count: > 0, Agent: { } maker }
                && (maker == self || reading.View.Find(maker) is null)
                && !IsSpentIntermediate(campaign, i);
            if (isOurs)
            {
                manifests.Add(activity.Outputs!);
            }
        }
    }
}
