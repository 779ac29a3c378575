using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Snapshots;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;
using Swarm.Core.Queries;

namespace Swarm.Agent.Control.Data;

/// <summary>
/// Removes the folders of deleted campaigns from this agent's disk. Their content may be shared with other campaigns,
/// so it is only listed for <see cref="GarbageCollector"/>: one file for each campaign, with its owner and then its
/// digests.
/// </summary>
internal sealed class DeletedCampaigns(
    ICoreReader reader, CampaignArchive archive, DiskContentStore store, ILogger<DeletedCampaigns> logger)
    : IAsyncDisposable
{
    /// <summary>
    /// The owner and name prefix of the lists for campaigns whose content is unknown. No campaign or user has it.
    /// </summary>
    internal const string Missed = "(missed)";

    private readonly UnlistedCampaigns _records = new(store);

    // The deletions that this process has seen and not yet begun to carry out.
    private readonly ConcurrentDictionary<CampaignId, bool> _waiting = [];
    private readonly TaskSet _tasks = new();
    private readonly SemaphoreSlim _turn = new(1);
    private readonly CancellationTokenSource _ending = new();

    // The lists that are still to be written. Guarded by _turn.
    private readonly Queue<Func<CancellationToken, Task>> _unlisted = new();

    // The campaigns that the archive no longer has. They share one scan of the store. Guarded by _turn.
    private readonly List<CampaignId> _unreadable = [];

    /// <summary>How many deletions this process has seen. Only for the event loop.</summary>
    internal long Count { get; private set; }

    private AgentFolders Folders => store.Folders;

    private string[] Parents =>
    [
        Path.Combine(Folders.Root, RefPath.Campaigns), Folders.AllLogs, Folders.Runs, Folders.Published, Folders.Copies,
        Folders.InputVersions, Folders.Leftovers,
    ];

    /// <summary>Starts to remove a campaign that the log has just deleted.</summary>
    internal void OnDeleted(AgentEvent.CampaignDeleted deleted)
    {
        Count++;
        _waiting[deleted.Header.Id] = true;
        Func<CancellationToken, Task<CampaignQueries>> read = deleted.Image is { } image
            ? _ => Task.FromResult(new CampaignQueries(image)) : archive.ReaderOf(deleted.Header);
        Start(token => RemoveAsync(deleted, read, token));
    }

    private Task RemoveAsync(
        AgentEvent.CampaignDeleted deleted,
        Func<CancellationToken, Task<CampaignQueries>> read,
        CancellationToken token)
    {
        Log.CampaignDeleted(logger, deleted.Header.Id);
        _waiting.TryRemove(deleted.Header.Id, out _);
        Digest[] copied = RemoveFiles(deleted.Header.Id);
        _unlisted.Enqueue(async later =>
        {
            try
            {
                await ListAsync(deleted, await read(later), copied, later);
            }
            catch (SwarmException e) when (e.Code == ErrorCode.ChecksumMismatch)
            {
                // A trim of the log has removed it from the archive.
                _unreadable.Add(deleted.Header.Id);
            }
        });
        return ListPendingAsync(token);
    }

    /// <summary>Starts to write the lists that an unavailable broker or a full disk has prevented.</summary>
    internal void RetryLists() => Start(async token =>
    {
        await ListPendingAsync(token);
        await ListCandidatesAsync(_unreadable, token);
    });

    private async Task ListPendingAsync(CancellationToken token)
    {
        while (_unlisted.TryDequeue(out Func<CancellationToken, Task>? list))
        {
            try
            {
                await list(token);
            }
            catch (Exception e) when (e is SwarmException or IOException)
            {
                Log.HousekeepingFailed(logger, e.Message);
                _unlisted.Enqueue(list);
                return;
            }
        }
    }

    private async Task ListCandidatesAsync(List<CampaignId> campaigns, CancellationToken token)
    {
        if (campaigns is [var first, ..])
        {
            await ExtendListAsync(Missed + first.Text, Missed, [.. _records.CandidatesOf(campaigns)], token);
            campaigns.ForEach(_records.Remove);
            campaigns.Clear();
        }
    }

    private async Task ListAsync(
        AgentEvent.CampaignDeleted deleted, CampaignQueries campaign, Digest[] copied, CancellationToken token)
    {
        Digest[] digests =
        [
            .. CampaignContent.DigestsOf(campaign.Graph, CampaignContent.ManifestsOf(campaign, withSpent: true), store)
                .Union(copied).Where(digest => store.SizeOf(digest) is not null)
                .Union(campaign.Graph.Files.Select(file => file.Digest)),
        ];
        DateTimeOffset accepted = DateTimeOffset.UnixEpoch.AddMicroseconds(deleted.Header.AcceptedMicros);
        foreach (CarriedFile file in campaign.Graph.Files)
        {
            store.UnmarkUpload(file.Digest, accepted);
        }

        await ExtendListAsync(deleted.Header.Id.Text, deleted.Header.Owner, digests, token);
        _records.Remove(deleted.Header.Id);
    }

    // A replay of the log repeats a deletion, but no longer finds the copies.
    private async Task ExtendListAsync(string name, string owner, Digest[] digests, CancellationToken token)
    {
        if (digests.Length > 0)
        {
            string path = Path.Combine(Folders.Deleted, name);
            string[] before = File.Exists(path) ? await File.ReadAllLinesAsync(path, token) : [];
            Directory.CreateDirectory(Folders.Deleted);
            await File.WriteAllLinesAsync(
                path, before.Skip(1).Union(digests.Select(digest => digest.ToString())).Prepend(owner), token);
        }
    }

    /// <summary>
    /// Starts to remove the campaigns that were deleted before the snapshot that this agent starts from.
    /// </summary>
    internal void OnSnapshotLoaded() => Start(async token =>
    {
        // Far more campaigns may have been deleted than have folders here.
        HashSet<CampaignId> present = [.. Parents.SelectMany(AgentFolders.CampaignsIn), .. _records.All];
        HeaderList headers = await reader.QueryAsync((core, _) => core.Queries.Headers, token);
        List<CampaignId> missed = present.Count == 0 ? [] : [.. headers.Deleted.Where(present.Contains)];
        missed.RemoveAll(_waiting.ContainsKey);
        if (missed.Count == 0)
        {
            return;
        }

        _unlisted.Enqueue(later => ListCandidatesAsync(missed, later));
        missed.ForEach(id => RemoveFiles(id));
        await ListPendingAsync(token);
    });

    /// <summary>Waits for the removals in progress.</summary>
    internal Task WhenRemovedAsync(CancellationToken cancellationToken) =>
        _tasks.WhenAllAsync().WaitAsync(cancellationToken);

    /// <summary>Whether a list was written before a time.</summary>
    internal bool HasListBefore(DateTimeOffset time) => Directory.Exists(Folders.Deleted)
        && Directory.EnumerateFiles(Folders.Deleted).Any(path => File.GetLastWriteTimeUtc(path) < time.UtcDateTime);

    /// <summary>
    /// Waits for the removals in progress, and returns the lists of an owner's campaigns, or of all if it is null.
    /// </summary>
    internal async Task<(string Path, Digest[] Digests)[]> ReadListsAsync(
        string? owner, CancellationToken cancellationToken)
    {
        RetryLists();
        await WhenRemovedAsync(cancellationToken);
        await _turn.WaitAsync(cancellationToken);
        try
        {
            return
            [
                .. from path in Directory.Exists(Folders.Deleted) ? Directory.GetFiles(Folders.Deleted) : []
                   let lines = File.ReadAllLines(path)
                   where owner is null || lines.FirstOrDefault() == owner
                   let digests = lines.Skip(1).Select(line => Digest.TryParse(line, out Digest one) ? one : default)
                   select (path, digests.ToArray()),
            ];
        }
        finally
        {
            _turn.Release();
        }
    }

    /// <inheritdoc/>
    public async ValueTask DisposeAsync()
    {
        if (_ending.IsCancellationRequested)
        {
            return;
        }

        await _ending.CancelAsync();
        await _tasks.WhenAllAsync();
        _ending.Dispose();
        _turn.Dispose();
    }

    // Returns the content of the campaign's copies.
    private Digest[] RemoveFiles(CampaignId campaign)
    {
        CopySet[] sets = [.. store.Copies.All.Where(set => set.Campaign == campaign)];
        Digest[] copied = [.. sets.SelectMany(set => CopySets.DigestsOf(set.List, store.TryOpen))];
        long[] sizes = _records.Measure(campaign, copied);
        bool isRecorded = _records.TryAdd(campaign, sizes);
        store.Copies.Remove(sets);
        foreach (string parent in Parents)
        {
            FolderRemoval.Remove(Path.Combine(parent, campaign.Text));
        }

        // A full disk may have room now.
        if (!isRecorded)
        {
            _records.TryAdd(campaign, sizes);
        }

        return copied;
    }

    private void Start(Func<CancellationToken, Task> work) => _tasks.Start(async () =>
    {
        await _turn.WaitAsync(_ending.Token);
        try
        {
            await work(_ending.Token);
        }
        catch (Exception e) when (e is SwarmException or IOException or UnauthorizedAccessException)
        {
            Log.DeletionIncomplete(logger, e.Message);
        }
        finally
        {
            _turn.Release();
        }
    });
}
