using System.Collections.Concurrent;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Security.Users;
using Swarm.Agent.Snapshots;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Campaigns;

/// <summary>
/// The archived campaigns that are open for queries and watchers. They are closed soon after their last use. The
/// entries are used only on the event loop, which knows whether a campaign is archived.
/// </summary>
internal sealed class ArchiveCache(
    ICoreReader reader, CampaignArchive archive, CampaignWatch watch, UserAuthenticator users, TimeProvider time)
    : IArchiveOpener
{
    private const long MaxWeight = 300_000;

    // A campaign takes about as much memory as this many of its activities.
    private const int CampaignWeight = 20;

    // Longer than the interval at which intermediate outputs are deleted, which needs one last look at a campaign.
    private static readonly TimeSpan s_maxAge = TimeSpan.FromSeconds(35);

    // A request reads the changes of a campaign just after its query.
    private static readonly TimeSpan s_minAge = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_sweepInterval = TimeSpan.FromSeconds(5);

    private readonly Dictionary<CampaignId, Entry> _entries = [];
    private readonly ConcurrentDictionary<CampaignId, SavedCampaign> _returning = new();
    private readonly SingleFlight<ArchiveLocation, bool> _opening = new();
    private long _closedWeight;
    private int _openingCount;

    /// <summary>The open campaigns. Only for the event loop.</summary>
    internal IEnumerable<CampaignQueries> Campaigns =>
        _entries.Values.Select(entry => entry.Campaign?.Value).OfType<CampaignQueries>();

    /// <summary>An open campaign, or null. Only for the event loop.</summary>
    internal CampaignQueries? Find(CampaignHeader header)
    {
        Entry? entry = _entries.GetValueOrDefault(header.Id);
        entry?.UsedAt = time.GetTimestamp();
        return entry?.Campaign?.Value;
    }

    /// <inheritdoc/>
    public Task OpenAsync(CampaignHeader header, CancellationToken cancellationToken) =>
        _opening.GetAsync(header.Location, () => ReadAsync(header), cancellationToken);

    /// <summary>
    /// Reads a campaign that the next log entry brings back into memory. Waits while the broker is unavailable.
    /// </summary>
    /// <exception cref="SwarmException">The broker has lost the campaign.</exception>
    internal async Task<CampaignImage> PrepareReturnAsync(CampaignHeader header, CancellationToken cancellationToken)
    {
        SavedCampaign saved =
            await BrokerRetry.UntilAnsweredAsync(token => archive.ReadAsync(header, token), time, cancellationToken);
        _returning[header.Id] = saved;
        return saved.Image with { Submission = users.Check(saved.Image.Submission, saved.Image.AcceptedMicros) };
    }

    /// <summary>Hands a campaign over to the core. Only for the event loop.</summary>
    internal void OnRestored(CampaignId campaign)
    {
        _entries.Remove(campaign);
        if (_returning.TryRemove(campaign, out SavedCampaign? saved))
        {
            watch.Open(saved.Image.Submission.Graph, saved.Changes);
        }
    }

    /// <summary>
    /// Takes over the campaigns that have left the core, whose results are often read next. Only for the event loop.
    /// </summary>
    internal void OnArchived(Effect.SaveSnapshot snapshot)
    {
        foreach (CampaignImage image in snapshot.Archived)
        {
            Add(image.Id, Lazily(image));
        }

        foreach (CampaignId campaign in snapshot.Unchanged)
        {
            Add(campaign, null);
        }
    }

    /// <summary>Closes a deleted campaign. Only for the event loop.</summary>
    internal void OnDeleted(CampaignId campaign)
    {
        _entries.Remove(campaign);
        watch.Close(campaign);
        users.Forget(campaign);
    }

    /// <summary>Closes unused campaigns until it is canceled.</summary>
    internal async Task SweepAsync(CancellationToken cancellationToken)
    {
        while (true)
        {
            await Task.Delay(s_sweepInterval, time, cancellationToken);
            if (await reader.QueryAsync((core, _) => Sweep(core.Queries), cancellationToken))
            {
                // An idle process does not collect garbage, so it would keep the memory of a large campaign for good.
                GC.Collect(GC.MaxGeneration, GCCollectionMode.Aggressive, blocking: true, compacting: true);
            }
        }
    }

    private static Lazy<CampaignQueries> Lazily(CampaignImage image) => new(() => new CampaignQueries(image));

    private void Add(CampaignId id, Lazy<CampaignQueries>? campaign)
    {
        users.Forget(id);
        _entries[id] = new Entry(campaign, CampaignWeight + watch.GraphOf(id)!.Activities.Count)
        {
            UsedAt = time.GetTimestamp(),
        };
    }

    private async Task<bool> ReadAsync(CampaignHeader header)
    {
        Interlocked.Increment(ref _openingCount);
        try
        {
            (CampaignImage image, IReadOnlyList<CampaignChange> changes) =
                await archive.ReadAsync(header, CancellationToken.None);
            CampaignQueries campaign =
                new(image with { Submission = users.Check(image.Submission, image.AcceptedMicros, mayRun: false) });
            return await reader.QueryAsync(
                (core, _) =>
                {
                    // It may have been retried or deleted meanwhile.
                    if (core.Queries.HeaderOf(header.Id)?.Location == header.Location)
                    {
                        watch.Open(campaign.Graph, changes);
                        Add(header.Id, new Lazy<CampaignQueries>(campaign));
                    }

                    return true;
                },
                CancellationToken.None);
        }
        finally
        {
            Interlocked.Decrement(ref _openingCount);
        }
    }

    // Returns whether so much has been closed that a full collection, which pauses the agent, is worth it.
    private bool Sweep(CoreQueries queries)
    {
        // A query that opens several campaigns needs the earlier ones to stay.
        if (Volatile.Read(ref _openingCount) > 0)
        {
            return false;
        }

        long weight = _entries.Values.Sum(entry => entry.Weight);
        foreach ((CampaignId id, Entry entry) in _entries.OrderBy(pair => pair.Value.UsedAt).ToArray())
        {
            if (time.GetElapsedTime(entry.UsedAt) < (weight > MaxWeight ? s_minAge : s_maxAge))
            {
                break;
            }

            _entries.Remove(id);
            watch.Close(id);
            weight -= entry.Weight;
            _closedWeight += entry.Weight;
        }

        bool isWorthIt = weight == 0 && _closedWeight > MaxWeight / 10
            && _closedWeight > queries.Campaigns.Sum(id => 10L * queries.HeaderOf(id)!.Activities);
        _closedWeight = isWorthIt ? 0 : _closedWeight;
        return isWorthIt;
    }

    /// <summary>An open campaign. Without its state it only keeps its changes for the requests in progress.</summary>
    private sealed record Entry(Lazy<CampaignQueries>? Campaign, long Weight)
    {
        internal long UsedAt { get; set; }
    }
}
