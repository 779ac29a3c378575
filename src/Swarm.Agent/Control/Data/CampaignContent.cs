using Swarm.Agent.Storage.Content;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Data;

/// <summary>The stored content that a campaign refers to.</summary>
internal static class CampaignContent
{
    /// <summary>
    /// The manifests of its outputs and checkpoints. It copies them, so that they can be read off the event loop.
    /// </summary>
    /// <param name="campaign">The campaign.</param>
    /// <param name="withSpent">Whether to include the intermediate outputs and checkpoints that nothing reads.</param>
    internal static OutputManifest[] ManifestsOf(CampaignQueries campaign, bool withSpent) =>
    [
        .. Enumerable.Range(0, campaign.Graph.Activities.Count)
            .Where(i => withSpent || !LedgerContentNeeds.IsSpentIntermediate(campaign, i))
            .Select(i => campaign.Activity(i).Outputs).OfType<OutputManifest>().Where(outputs => outputs.Count > 0),
        .. campaign.Checkpoints,
        .. withSpent ? campaign.SupersededCheckpoints : [],
    ];

    /// <summary>
    /// The digests of its bundled files and pinned inputs, and of the files of some of its manifests.
    /// </summary>
    internal static IEnumerable<Digest> DigestsOf(
        CampaignGraph graph, IEnumerable<OutputManifest> manifests, DiskContentStore store) =>
        graph.Files.Select(file => file.Digest)
            .Concat(graph.Activities.SelectMany(spec => spec.Inputs).Select(input => input.Ref.Digest).OfType<Digest>())
            .Concat(manifests.SelectMany(manifest => ContentProtection.DigestsOf(manifest, store.TryOpen)));
}
