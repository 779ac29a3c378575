using System.Collections.Concurrent;
using System.Threading.Channels;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;

namespace Swarm.Agent.Staging.Published;

/// <summary>
/// Finds content that has left the store among the files that this agent has published. An intact file is entered in
/// the cache of files that are served in place, which stops serving it when it changes.
/// </summary>
internal sealed class PublishedFiles(
    ICoreReader reader, DiskContentStore store, FileDigestCache inPlace, TimeProvider time) : IDisposable
{
    // A larger file that still has the store's seal is trusted as the store would trust it, because hashing would
    // exceed the request timeout. The receiver verifies the digest.
    private const long AlwaysHashedBytes = 1L << 20;

    private const int MaxCachedResults = 16;

    private readonly PublishedIndex _index = new(reader, store, time);
    private readonly ConcurrentDictionary<Digest, ILookup<Digest, OutputFile>> _listed = new();
    private readonly ConcurrentDictionary<Digest, bool> _mismatched = new();

    /// <summary>Makes <see cref="FindAsync"/> know all results. The first call reads the archive.</summary>
    internal async Task UpdateAsync(CancellationToken cancellationToken)
    {
        try
        {
            await (reader.IsRunning ? _index.UpdateAsync(cancellationToken) : Task.CompletedTask);
        }
        catch (ChannelClosedException)
        {
            // The agent is stopping.
        }
    }

    /// <summary>Looks among the results that the last update knew. A miss costs no I/O.</summary>
    /// <returns>Whether this agent can serve the content now.</returns>
    internal async ValueTask<bool> FindAsync(Digest digest, CancellationToken cancellationToken)
    {
        foreach (ActivityId candidate in _index.Find(digest))
        {
            try
            {
                PublishedResult? result = await ReadAsync(candidate, cancellationToken);
                if (result is not null && await FindInAsync(result, digest, cancellationToken))
                {
                    return true;
                }
            }
            catch (Exception unusable) when (
                unusable is SwarmException or IOException or UnauthorizedAccessException or ChannelClosedException)
            {
                // Another result may have the same content.
            }
        }

        return false;
    }

    /// <summary>Makes all that is left of a result available again, however long the hashing takes.</summary>
    /// <exception cref="SwarmException">The store has no room for the manifest.</exception>
    internal async Task RecoverAsync(OutputManifest outputs, CancellationToken cancellationToken)
    {
        if (outputs.Files is null && IsEvicted(outputs.Digest))
        {
            await UpdateAsync(cancellationToken);
            await TryRestoreAsync(outputs.Digest, cancellationToken);
        }

        Digest[] evicted = [.. ContentProtection.DigestsOf(outputs, store.TryOpen).Where(IsEvicted)];
        await (evicted.Length > 0 ? UpdateAsync(cancellationToken) : Task.CompletedTask);
        foreach (Digest digest in evicted)
        {
            await FindAsync(digest, cancellationToken);
        }

        bool IsEvicted(Digest digest) => store.SizeOf(digest) is null;
    }

    /// <summary>Copies content that <see cref="FindAsync"/> finds back into the store, and verifies the copy.</summary>
    /// <returns>Whether it is there now.</returns>
    /// <exception cref="SwarmException">The store has no room.</exception>
    internal async Task<bool> TryRestoreAsync(Digest digest, CancellationToken cancellationToken)
    {
        if (!await FindAsync(digest, cancellationToken))
        {
            return false;
        }

        await using FileStream? file = inPlace.TryOpen(digest);
        if (file is null)
        {
            return store.SizeOf(digest) is not null;
        }

        // Its next publication must not be more readable than this one.
        ushort mode = ContentModes.Like(file.Name, executable: false);
        try
        {
            await store.ReceiveAsync(digest, file.Length, OpenAsync, cancellationToken);
        }
        catch (SwarmException changed) when (changed.Code != ErrorCode.DiskFull)
        {
            Distrust(digest);
            return false;
        }

        if (store.SizeOf(digest) > 0 && store.PathOf(digest, executable: false) is { } stored)
        {
            FileCalls.SetMode(stored, mode);
        }

        return true;

        ValueTask<Stream> OpenAsync(long offset, CancellationToken _)
        {
            Stream content = inPlace.TryOpen(digest)
                ?? throw new SwarmException(ErrorCode.InputMissing, $"'{Printable.Of(file.Name)}' has changed");
            content.Position = offset;
            return ValueTask.FromResult(content);
        }
    }

    /// <summary>Stops serving a file that turned out not to have its digest, whatever its seal says.</summary>
    internal void Distrust(Digest digest)
    {
        _mismatched[digest] = true;
        inPlace.Withdraw(digest);
    }

    /// <inheritdoc/>
    public void Dispose() => _index.Dispose();

    private async Task<PublishedResult?> ReadAsync(ActivityId activity, CancellationToken cancellationToken) =>
        await reader.QueryAsync(
            (core, _) => core.Queries.Find(activity.Campaign) is { } campaign
                ? PublishedResult.Of(core.Self.Agent, campaign, activity.Index) : null,
            cancellationToken);

    private async Task<bool> FindInAsync(PublishedResult result, Digest digest, CancellationToken cancellationToken)
    {
        if (digest == result.Outputs.Digest)
        {
            return await FindListAsync(result, cancellationToken);
        }

        foreach (OutputFile file in FilesOf(result)?[digest] ?? [])
        {
            if (file.IsDirectory)
            {
                await store.ImportAsync(Array.Empty<byte>(), cancellationToken);
                return true;
            }

            if (SafePath.Find(store.Folders.Root, result.PathOf(file.Path)) is { } path
                && await IsIntactAsync(path, file, cancellationToken))
            {
                return true;
            }
        }

        return false;
    }

    private async Task<bool> FindListAsync(PublishedResult result, CancellationToken cancellationToken)
    {
        string kept = PublishedLists.PathOf(store.Folders, result.Id.Campaign, result.Outputs.Digest);
        if (File.Exists(kept) && (await inPlace.DescribeAsync(kept, cancellationToken)).Digest == result.Outputs.Digest)
        {
            return true;
        }

        if (!await PublishedLists.TryRebuildAsync(store, inPlace, result, cancellationToken))
        {
            return false;
        }

        await _index.RereadAsync(result.Id.Campaign, cancellationToken);
        return true;
    }

    // The files of one result are usually asked for one after the other.
    private ILookup<Digest, OutputFile>? FilesOf(PublishedResult result)
    {
        if (!_listed.TryGetValue(result.Outputs.Digest, out ILookup<Digest, OutputFile>? files)
            && PublishedLists.Read(store, result) is { } listed)
        {
            if (_listed.Count >= MaxCachedResults)
            {
                _listed.Clear();
            }

            _listed[result.Outputs.Digest] = files = listed.ToLookup(file => file.Digest);
        }

        return files;
    }

    private async Task<bool> IsIntactAsync(string path, OutputFile file, CancellationToken cancellationToken)
    {
        if (FileCalls.Stat(path, follow: false) is not { IsFile: true } facts || facts.SizeBytes != file.SizeBytes
            || !FileCalls.MayRead(path))
        {
            return false;
        }

        if (facts.SizeBytes > AlwaysHashedBytes && store.IsIntact(facts, file.Digest) && !IsSuspect(file.Digest))
        {
            inPlace.Offer(path, file.Digest, facts);
            return true;
        }

        return (await inPlace.DescribeAsync(path, cancellationToken)).Digest == file.Digest;
    }

    // Silent corruption leaves the seal intact, and a published file shares its data with the quarantined one.
    private bool IsSuspect(Digest digest) =>
        _mismatched.ContainsKey(digest) || store.Quarantined.Any(damaged => damaged.Digest == digest);
}
