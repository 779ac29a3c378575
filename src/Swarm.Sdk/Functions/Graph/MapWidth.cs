using System.Numerics;
using Swarm.Sdk.Authoring;
using Swarm.Sdk.Wire;

namespace Swarm.Sdk.Functions.Graph;

/// <summary>
/// Chooses how many activities the calls of a large map may share: enough for the swarm's cores. A campaign records a
/// number above <see cref="Batches.MaxActivities"/>, and one that repeats or resumes it takes the same.
/// </summary>
internal static class MapWidth
{
    /// <summary>The key in the campaign's metadata.</summary>
    internal const string Key = "map-activities";

    private const int Max = 1 << 16;

    /// <summary>The width for a number of cores: a power of two, so that it seldom changes.</summary>
    internal static int For(long cores) =>
        (int)BitOperations.RoundUpToPowerOf2((uint)Math.Clamp(cores, Batches.MaxActivities, Max));

    /// <summary>Asks the swarm, unless no map of the campaign can have enough items.</summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="given">The client of the dispatch; null for the default.</param>
    /// <param name="cancellationToken">Stops asking.</param>
    /// <param name="open">Its id if it is an open campaign; else null.</param>
    internal static async Task<int> ChooseAsync(
        Campaign campaign, SwarmClient? given, CancellationToken cancellationToken, CampaignId? open = null)
    {
        // An open campaign may get a large map later.
        if ((given is null && CampaignNotice.IsPlanWithoutAgent) || (open is null && !ProfileBinder.WithBodies(campaign)
            .Any(one => one.Draft.Call is { Mode: CallMode.Map, Items: null or { Count: > Batches.MaxActivities } })))
        {
            return Batches.MaxActivities;
        }

        try
        {
            using SwarmClient? own = given is null ? SwarmClient.Connect(AgentLocator.Default.Locate(null)) : null;
            SwarmClient client = given ?? own!;
            string? id = CampaignFreezer.FixedIdOf(campaign) is { } text ? open?.Text ?? text : null;
            return For(await FindEarlierAsync(campaign, id, client, cancellationToken).ConfigureAwait(false)
                is { } earlier
                ? await SwarmSize.ReadRecordedAsync(earlier.Id, Key, client, cancellationToken).ConfigureAwait(false)
                : await SwarmSize.CountCoresAsync(client, cancellationToken).ConfigureAwait(false));
        }
        catch (SwarmException)
        {
            // The campaign's own problems come first, and then the dispatch reports this one.
            return Batches.MaxActivities;
        }
    }

    private static async Task<Views.CampaignSummary?> FindEarlierAsync(
        Campaign campaign, string? id, SwarmClient client, CancellationToken cancellationToken)
    {
        string? resumes = CampaignFreezer.IsFresh ? null : CampaignResume.Requested ?? campaign.Resumes
            ?? (campaign.Launch.Pipeline.Rerun.Count > 0 ? CampaignResume.Last : null);
        return resumes is not null
            ? await CampaignResume.FindAsync(campaign.Name, id, resumes, client, cancellationToken)
                .ConfigureAwait(false)
            : id is null ? null
            : (await client.OwnCampaignsAsync(campaign.Name, cancellationToken).ConfigureAwait(false))
                .FirstOrDefault(one => one.Id == id);
    }
}
