using Swarm.Agent.EventLog.Connection;
using Swarm.Agent.Runtime;
using Swarm.Agent.Snapshots;
using Swarm.Agent.Staging.Reuse;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Authorisation;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Data;

/// <summary>
/// Removes the content that no campaign, trigger or submission in progress needs from this agent's store, and such
/// bundled files from the broker.
/// </summary>
internal sealed class GarbageCollector(
    ICoreReader reader,
    CampaignArchive archive,
    DeletedCampaigns deleted,
    OrphanedCampaigns orphans,
    DiskContentStore store,
    BrokerGarbage broker,
    TimeProvider time) : IDisposable
{
    // Content that is in no campaign may have been put for one that is about to be submitted.
    private static readonly TimeSpan s_grace = TimeSpan.FromDays(1);

    private readonly SemaphoreSlim _turn = new(1);

    /// <summary>
    /// Collects for a user: everything for an operator, and otherwise the content of the user's deleted campaigns.
    /// </summary>
    /// <exception cref="SwarmException">This agent is not a member yet, or the broker does not answer.</exception>
    internal Task<(long Files, long Bytes)> CollectAsync(
        CampaignOwner user, bool isDryRun, CancellationToken cancellationToken) =>
        InTurnAsync(() => RemoveAsync(user, isDryRun, cancellationToken), cancellationToken);

    /// <summary>
    /// Collects the content of all deleted campaigns, removed triggers and abandoned dispatches. Since nobody has
    /// asked, what <c>data put</c> stored stays, and so do cached inputs unless this agent has missed a deletion.
    /// </summary>
    /// <exception cref="SwarmException">This agent is not a member yet, or the broker does not answer.</exception>
    internal Task<(long Files, long Bytes)> CollectUnattendedAsync(CancellationToken cancellationToken) =>
        InTurnAsync(() => RemoveAsync(user: null, isDryRun: false, cancellationToken), cancellationToken);

    /// <summary>Removes content that <c>data put</c> has stored, however new it is.</summary>
    /// <exception cref="SwarmException">The same, or the content is still in use.</exception>
    internal Task<(long Files, long Bytes)> RemoveUploadAsync(
        Digest upload, bool isDryRun, CancellationToken cancellationToken) =>
        InTurnAsync(() => RemoveOneAsync(upload, isDryRun, cancellationToken), cancellationToken);

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    private async Task<(long Files, long Bytes)> InTurnAsync(
        Func<Task<(long Files, long Bytes)>> remove, CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            return await BrokerErrors.ExplainAsync("the broker did not do its part", remove());
        }
        finally
        {
            _turn.Release();
        }
    }

    private async Task<(long Files, long Bytes)> RemoveAsync(
        CampaignOwner? user, bool isDryRun, CancellationToken cancellationToken)
    {
        bool isOperator = user?.IsInGroup(CampaignOwner.Operators) == true;
        if (isOperator && !isDryRun)
        {
            orphans.RemoveRemains();
        }

        string? owner = isOperator ? null : user?.Name;
        (string Path, Digest[] Digests)[] lists = await deleted.ReadListsAsync(owner, cancellationToken);
        BrokerGarbage.Uploads uploads = await broker.ReadUploadsAsync(keepsPut: user is null, cancellationToken);
        if (!uploads.IsComplete)
        {
            await broker.RemoveAsync(new HashSet<Digest>(), uploads, isDryRun, cancellationToken);
            throw new SwarmException(
                ErrorCode.NotReady, "the broker has too many records of uploads to list; run 'swarm data gc' again");
        }

        // A list for missed deletions may include what 'data put' stored, which must stay in the broker.
        HashSet<Digest> bundled =
        [
            .. lists
                .Where(one => !Path.GetFileName(one.Path).StartsWith(DeletedCampaigns.Missed, StringComparison.Ordinal))
                .SelectMany(list => list.Digests),
            .. owner is null ? uploads.Abandoned.Values.SelectMany(digests => digests) : [],
        ];
        HashSet<Digest> garbage = [.. bundled, .. isOperator ? store.UnusedSince(time.GetUtcNow() - s_grace) : []];
        garbage.UnionWith(lists.SelectMany(list => list.Digests));
        await RemoveNeededAsync(garbage, uploads, cancellationToken);
        (long copies, long copyBytes) = store.Shared.Collect(one => isOperator || garbage.Contains(one), isDryRun);
        (long files, long bytes) = await store.RemoveAsync(garbage, isDryRun, cancellationToken);
        bundled.IntersectWith(garbage);
        (long blobs, long blobBytes) = await broker.RemoveAsync(bundled, uploads, isDryRun, cancellationToken);
        if (!isDryRun)
        {
            ResultCache.RemoveEntriesOf(garbage, store.Folders);
            Array.ForEach(lists, list => File.Delete(list.Path));
        }

        return (copies + files + blobs, copyBytes + bytes + blobBytes);
    }

    private async Task<(long Files, long Bytes)> RemoveOneAsync(
        Digest upload, bool isDryRun, CancellationToken cancellationToken)
    {
        HashSet<Digest> garbage = [upload];
        BrokerGarbage.Uploads uploads = await broker.ReadDispatchesAsync(cancellationToken);
        await RemoveNeededAsync(garbage, uploads, cancellationToken);
        if (garbage.Count == 0)
        {
            throw new SwarmException(
                ErrorCode.CampaignConflict,
                $"content {upload.Short} is used by a campaign, a trigger or a dispatch of the last day; delete that "
                + "first");
        }

        if (!isDryRun)
        {
            store.UnmarkUpload(upload, DateTimeOffset.MaxValue);
        }

        (long copies, long copyBytes) = store.Shared.Collect(garbage.Contains, isDryRun);
        (long files, long bytes) = await store.RemoveAsync(garbage, isDryRun, cancellationToken);
        (long blobs, long blobBytes) = await broker.RemoveAsync(garbage, uploads, isDryRun, cancellationToken);
        return isDryRun || store.SizeOf(upload) is null ? (copies + files + blobs, copyBytes + bytes + blobBytes)
            : throw new SwarmException(
                ErrorCode.CampaignConflict,
                $"content {upload.Short} is being read here, or is a published file; end or delete that first");
    }

    private async Task RemoveNeededAsync(
        HashSet<Digest> garbage, BrokerGarbage.Uploads uploads, CancellationToken cancellationToken)
    {
        garbage.ExceptWith(uploads.InProgress);
        await RemoveReferencedAsync(garbage, cancellationToken);
        garbage.ExceptWith(await reader.QueryAsync(
            (core, _) => core.Queries.Triggers.All.SelectMany(trigger => trigger.Definition.Files)
                .Select(file => file.Digest).ToArray(),
            cancellationToken));
    }

    // The campaigns in memory come last, and again if one of them was archived while the archive was read.
    private async Task RemoveReferencedAsync(HashSet<Digest> garbage, CancellationToken cancellationToken)
    {
        for (ulong readUpTo = 0; garbage.Count > 0;)
        {
            (HeaderList headers, (CampaignGraph, OutputManifest[])[] running, ulong snapshot) =
                await reader.QueryAsync((core, _) => Read(core.Queries), cancellationToken);
            CampaignHeader[] archived =
            [
                .. headers.Where(header => header.Location.Snapshot > readUpTo)
                    .OrderBy(header => (header.Location.Snapshot, header.Location.Index)),
            ];
            foreach ((CampaignGraph graph, OutputManifest[] manifests) in running)
            {
                garbage.ExceptWith(CampaignContent.DigestsOf(graph, manifests, store));
            }

            if (archived.Length == 0)
            {
                return;
            }

            foreach (CampaignHeader header in archived.TakeWhile(_ => garbage.Count > 0))
            {
                CampaignQueries campaign = await archive.ReadStateAsync(header, cancellationToken);
                garbage.ExceptWith(CampaignContent.DigestsOf(
                    campaign.Graph, CampaignContent.ManifestsOf(campaign, withSpent: false), store));
            }

            readUpTo = snapshot;
        }
    }

    private static (HeaderList Headers, (CampaignGraph, OutputManifest[])[] Running, ulong Snapshot) Read(
        CoreQueries queries) => (
        queries.Headers,
        [
            .. queries.Campaigns.Select(id => queries.Find(id)!)
                .Select(campaign => (campaign.Graph, CampaignContent.ManifestsOf(campaign, withSpent: false))),
        ],
        queries.LastSnapshot);
}
