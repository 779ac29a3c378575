using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Queries;

namespace Swarm.Agent.Staging.Published;

/// <summary>
/// Gives one of the <see cref="LoggedValues"/> the path of a published output at the agent that made it, before
/// somebody is told or reads that path.
/// </summary>
internal sealed class LoggedFiles(AgentId self, ICoreReader reader, DiskContentStore store)
{
    /// <summary>Makes the files at a path below the agent's root, or in that folder.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal async ValueTask ProvideAsync(string path, CancellationToken cancellationToken)
    {
        if (!reader.IsRunning || path.Split('/') is not [RefPath.Campaigns, var name, ..]
            || !CampaignId.TryParse(name, out CampaignId id))
        {
            return;
        }

        foreach ((ActivitySpec spec, OutputManifest value) in
            await reader.QueryAsync((core, _) => OwnValuesOf(core.Queries.Find(id)), cancellationToken))
        {
            if (RefPath.IsWithin(PlaceOf(id, spec), path.TrimEnd('/')))
            {
                await ProvideAsync(id, spec, value, cancellationToken);
            }
        }
    }

    /// <summary>Makes the file of one value.</summary>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal async ValueTask ProvideAsync(
        CampaignId campaign, ActivitySpec spec, OutputManifest value, CancellationToken cancellationToken)
    {
        using ContentPins.Scope pins = store.BeginPinScope();
        await store.AddValueAsync(value, pins, cancellationToken);
        string path = Path.Combine(store.Folders.Root, PlaceOf(campaign, spec));
        try
        {
            path = SafePath.Prepare(store.Folders.Root, PlaceOf(campaign, spec));
            using SmallFile? there = SmallFile.TryRead(path, value.TotalBytes);
            if (there?.Content.SequenceEqual(value.Content) != true)
            {
                string temporary = DiskContentStore.TemporarySiblingOf(path);
                await store.PublishAsync(value.Files![0].Digest, temporary, false, null, cancellationToken);
                File.Move(temporary, path, overwrite: true);
            }
        }
        catch (IOException failure)
        {
            throw DiskFailure.Of(failure, path);
        }
    }

    private static string PlaceOf(CampaignId campaign, ActivitySpec spec) =>
        PublishedPaths.PlaceOf(campaign, spec, new DataRef.Relative(LoggedValues.File));

    private (ActivitySpec, OutputManifest)[] OwnValuesOf(CampaignQueries? campaign) => campaign is null ? [] :
    [
        .. from index in Enumerable.Range(0, campaign.Graph.Activities.Count)
           let activity = campaign.Activity(index)
           where activity.Agent == self && activity.Outputs?.Content is not null
           select (campaign.Graph.Activities[index], activity.Outputs!),
    ];
}
