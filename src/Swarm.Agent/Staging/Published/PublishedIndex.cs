using System.Collections.Concurrent;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Published;

/// <summary>
/// Says which of this agent's published results may contain a digest, in 12 bytes for each file. It is derived from the
/// log, so it needs nothing that is lost with the content store. It is empty until the first update, which opens the
/// archived campaigns.
/// </summary>
internal sealed class PublishedIndex(ICoreReader reader, DiskContentStore store, TimeProvider time) : IDisposable
{
    // An update reads the whole campaign. The store does not evict the outputs of one that is running.
    private static readonly TimeSpan s_runningInterval = TimeSpan.FromSeconds(1);

    private readonly ConcurrentDictionary<CampaignId, Part> _parts = new();
    private readonly SemaphoreSlim _turn = new(1);
    private HeaderList? _indexed;

    /// <summary>The activities that may have a digest as a file or as their manifest.</summary>
    internal IEnumerable<ActivityId> Find(Digest digest)
    {
        foreach ((CampaignId campaign, Part part) in _parts)
        {
            int at = Array.BinarySearch(part.Prefixes, digest.Prefix);
            while (at > 0 && part.Prefixes[at - 1] == digest.Prefix)
            {
                at--;
            }

            for (; at >= 0 && at < part.Prefixes.Length && part.Prefixes[at] == digest.Prefix; at++)
            {
                yield return new ActivityId(campaign, part.Activities[at]);
            }
        }
    }

    /// <summary>Reads the campaigns that have changed, newest first. A canceled update keeps its progress.</summary>
    internal async Task UpdateAsync(CancellationToken cancellationToken)
    {
        await _turn.WaitAsync(cancellationToken);
        try
        {
            HeaderList own = await reader.QueryAsync(
                (core, _) => core.Queries.Headers.MayHaveOutputsAt(core.Self.Agent), cancellationToken);
            foreach (CampaignId dropped in own.DroppedSince(_indexed ?? own))
            {
                _parts.TryRemove(dropped, out _);
            }

            Dictionary<CampaignId, Stamp> stamps = _parts.Where(one => one.Value.MissingLists.Length > 0)
                .ToDictionary(one => one.Key, one => one.Value.Stamp);
            foreach (CampaignHeader one in own.ChangedSince(_indexed))
            {
                if (own.Matches(one))
                {
                    stamps[one.Id] = new Stamp(one.Id, one.Accepted, one.LastChange, one.State.IsFinal());
                }
                else
                {
                    stamps.Remove(one.Id);
                    _parts.TryRemove(one.Id, out _);
                }
            }

            bool isComplete = true;
            foreach (Stamp stamp in stamps.Values.Where(IsOutdated).OrderByDescending(stamp => stamp.Accepted))
            {
                isComplete &= !IsRecent(stamp) && await ReadAsync(stamp, cancellationToken);
            }

            _indexed = isComplete ? own : _indexed;
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <summary>Reads a campaign again, because one of its manifests is back.</summary>
    internal Task RereadAsync(CampaignId campaign, CancellationToken cancellationToken) =>
        _parts.TryGetValue(campaign, out Part? part) ? ReadAsync(part.Stamp, cancellationToken) : Task.CompletedTask;

    /// <inheritdoc/>
    public void Dispose() => _turn.Dispose();

    private bool IsOutdated(Stamp stamp) => !_parts.TryGetValue(stamp.Campaign, out Part? part) || part.Stamp != stamp
        || part.MissingLists.Any(list => store.SizeOf(list) is not null);

    private bool IsRecent(Stamp stamp) => !stamp.IsFinal && _parts.TryGetValue(stamp.Campaign, out Part? part)
        && part.Stamp != stamp && time.GetElapsedTime(part.ReadAt) < s_runningInterval;

    private async Task<bool> ReadAsync(Stamp stamp, CancellationToken cancellationToken)
    {
        PublishedResult[] results;
        try
        {
            results = await reader.QueryAsync<PublishedResult[]>(
                (core, _) => core.Queries.Find(stamp.Campaign) is not { } campaign ? [] :
                [
                    .. Enumerable.Range(0, campaign.Graph.Activities.Count)
                        .Select(i => PublishedResult.Of(core.Self.Agent, campaign, i)).OfType<PublishedResult>(),
                ],
                cancellationToken);
        }
        catch (SwarmException)
        {
            // The archive cannot be read now. The next update tries again.
            return false;
        }

        List<(ulong Prefix, int Activity)> entries = [];
        List<Digest> missingLists = [];
        foreach (PublishedResult result in results)
        {
            IReadOnlyList<OutputFile>? files = PublishedLists.Read(store, result);
            if (files is null)
            {
                missingLists.Add(result.Outputs.Digest);
            }

            IEnumerable<Digest> digests = (files ?? []).Select(file => file.Digest)
                .Concat(result.Outputs.Files is null ? [result.Outputs.Digest] : []);
            entries.AddRange(digests.Distinct().Select(digest => (digest.Prefix, result.Id.Index)));
        }

        entries.Sort();
        _parts[stamp.Campaign] = new Part(
            stamp,
            time.GetTimestamp(),
            [.. entries.Select(entry => entry.Prefix)],
            [.. entries.Select(entry => entry.Activity)],
            [.. missingLists]);
        return true;
    }

    private readonly record struct Stamp(CampaignId Campaign, ulong Accepted, long LastChange, bool IsFinal);

    /// <summary>The sorted prefixes of one campaign's digests, each with its activity.</summary>
    private sealed record Part(Stamp Stamp, long ReadAt, ulong[] Prefixes, int[] Activities, Digest[] MissingLists);
}
