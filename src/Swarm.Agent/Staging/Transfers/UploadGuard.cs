using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Ownership;
using Swarm.Plugins;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>
/// Applies the rule of <see cref="KeptFiles"/> to one upload. A mover cannot rename, so the guard downloads a file that
/// is in the way, and uploads it to its new place unless this agent has sent that content.
/// </summary>
/// <param name="mover">The mover, acting for the campaign's owner.</param>
/// <param name="move">The upload. Its files have digests.</param>
/// <param name="scratch">A folder that does not exist, on the agent's disk.</param>
internal sealed class UploadGuard(
    IDataMover mover, MoveRequest move, FileOwners owners, FileOwner owner, string scratch)
{
    // A listing is recursive, and the rest of a shared destination may be huge.
    private const int MaxListedSingly = 8;

    // From this size on, a listing after the upload costs less than a download before the next one.
    private const long MinVersionedBytes = 4 << 20;

    private const long BatchBytes = 1L << 30;

    /// <summary>Keeps the files that are in the way, and uploads.</summary>
    /// <param name="kept">Gets the new URLs of the kept files.</param>
    /// <param name="cancellationToken">Cancels it.</param>
    /// <exception cref="SwarmException">A file in the way cannot be kept, or the upload failed.</exception>
    internal async Task SendAsync(ISet<string> kept, CancellationToken cancellationToken)
    {
        // An upload that has outlasted the agent's process has passed the check.
        RemoteFile[] present = File.Exists(move.StatePath) ? [] : await ListAsync(move.Files, cancellationToken);
        foreach (List<RemoteFile> batch in BatchesOf(present.Where(file => !IsOwn(file, VersionOf(file)))))
        {
            await KeepAsync(batch, kept, cancellationToken);
        }

        Record(move.Files.Select(file => (file, file.Digest)));
        await mover.SendAsync(move, cancellationToken);
        RemoteFile[] large =
            [.. move.Files.Where(file => FileCalls.Stat(move.PathOf(file), true)?.SizeBytes >= MinVersionedBytes)];
        try
        {
            Record((await ListAsync(large, cancellationToken)).Select(file => (file, VersionOf(file))));
        }
        catch (SwarmException)
        {
            // The files have arrived. Without their versions, the next upload compares their content.
        }
    }

    private static Digest? VersionOf(RemoteFile file) => file.Digest
        ?? (file.Version.Length == 0 ? null : Digest.Of(Encoding.UTF8.GetBytes($"{file.SizeBytes} {file.Version}")));

    private static IEnumerable<List<RemoteFile>> BatchesOf(IEnumerable<RemoteFile> files)
    {
        List<RemoteFile> batch = [];
        long sizeBytes = 0;
        foreach (RemoteFile file in files)
        {
            batch.Add(file);
            sizeBytes += file.SizeBytes;
            if (sizeBytes >= BatchBytes || file.SizeBytes < 0)
            {
                yield return batch;
                (batch, sizeBytes) = ([], 0);
            }
        }

        if (batch.Count > 0)
        {
            yield return batch;
        }
    }

    private DataRef.Uri UrlOf(RemoteFile file) => file.Path.Length == 0
        ? move.Remote : new DataRef.Uri(move.Remote.Scheme, $"{move.Remote.Rest.TrimEnd('/')}/{file.Path}");

    private bool IsOwn(RemoteFile file, Digest? content) =>
        content is { } known && owners.HasUploaded(UrlOf(file).Redacted, known);

    private void Record(IEnumerable<(RemoteFile File, Digest? Content)> files) => owners.Add(
        from one in files
        where one.Content is not null
        select (UrlOf(one.File).Redacted, new OwnedFile(owner, one.Content!.Value, 0, 0, 0)));

    // Those of some files that exist. A storage that only accepts files shows none, and a mover that cannot list shows
    // each with a negative size.
    private async Task<RemoteFile[]> ListAsync(IReadOnlyList<RemoteFile> files, CancellationToken cancellationToken)
    {
        try
        {
            if (files.Count > MaxListedSingly
                && await TryListAsync(move.Remote, cancellationToken) is { } all and not [{ SizeBytes: < 0 }])
            {
                return [.. all.IntersectBy(files.Select(file => file.Path), file => file.Path)];
            }
        }
        catch (SwarmException failure) when (failure is { Code: ErrorCode.TransferFailed, Outage: null })
        {
            // The folder may be too large for one listing.
        }

        List<RemoteFile> found = [];
        foreach (RemoteFile file in files)
        {
            if (await TryListAsync(UrlOf(file), cancellationToken) is [{ Path: "" } there])
            {
                found.Add(there with { Path = file.Path });
            }
        }

        return [.. found];
    }

    // Null if the storage refuses, as it does for a folder with one unreadable entry.
    private async Task<RemoteFile[]?> TryListAsync(DataRef.Uri url, CancellationToken cancellationToken)
    {
        try
        {
            return [.. await mover.ListAsync(url, cancellationToken)];
        }
        catch (SwarmException absent) when (absent.Code == ErrorCode.InputMissing)
        {
            return [];
        }
        catch (SwarmException refused) when (refused.Code
            is ErrorCode.NotAllowed or ErrorCode.PeerRefused or ErrorCode.BadReference or ErrorCode.CannotStart)
        {
            return null;
        }
    }

    private async Task KeepAsync(List<RemoteFile> files, ISet<string> kept, CancellationToken cancellationToken)
    {
        MoveRequest fetch = move with { Files = files, LocalPath = Path.Combine(scratch, "old"), StatePath = null };
        try
        {
            files.ForEach(file => DurableFile.CreateFolder(Path.GetDirectoryName(fetch.PathOf(file))!));
            if (!await TryFetchAsync(fetch, cancellationToken))
            {
                return;
            }

            ILookup<string, Digest?> coming = move.Files.ToLookup(file => file.Path, file => file.Digest);
            foreach (RemoteFile file in files)
            {
                Digest content = (await FileHasher.HashAsync(fetch.PathOf(file), cancellationToken)).Digest;
                if (!coming[file.Path].Contains(content) && !IsOwn(file, content))
                {
                    kept.Add(await CopyAsideAsync(file, fetch.PathOf(file), content, cancellationToken));
                }
            }
        }
        catch (SwarmException refused) when (refused.Code is ErrorCode.NotAllowed or ErrorCode.PeerRefused)
        {
            throw new SwarmException(
                refused.Code,
                $"'{Printable.Of(UrlOf(files[0]).Redacted, 200)}' exists, and cannot be copied aside; remove it, or "
                + $"choose another destination: {refused.Message}",
                refused);
        }
        finally
        {
            FolderRemoval.Remove(scratch);
        }
    }

    // Only a download shows whether an unlisted file exists. It is absent if that fails as for a name that is unused.
    private async Task<bool> TryFetchAsync(MoveRequest fetch, CancellationToken cancellationToken)
    {
        try
        {
            await mover.FetchAsync(fetch, cancellationToken);
            return true;
        }
        catch (SwarmException failure) when (fetch.Files is [{ SizeBytes: < 0 } file] && !IsTemporary(failure))
        {
            MoveRequest unused = fetch with
            {
                Remote = new(fetch.Remote.Scheme, $"{UrlOf(file).Rest}.{Guid.NewGuid():N}"),
                Files = [new("", -1)],
                LocalPath = Path.Combine(scratch, "unused"),
            };
            if (failure.Code == ErrorCode.InputMissing || await FailsAsync(unused, failure.Code, cancellationToken))
            {
                return false;
            }

            throw new SwarmException(ErrorCode.PeerRefused, failure.Message, failure);
        }
    }

    private async Task<bool> FailsAsync(MoveRequest fetch, ErrorCode expected, CancellationToken cancellationToken)
    {
        try
        {
            await mover.FetchAsync(fetch, cancellationToken);
            return false;
        }
        catch (SwarmException failure) when (!IsTemporary(failure))
        {
            return failure.Code == expected;
        }
    }

    private static bool IsTemporary(SwarmException failure) =>
        failure.Code is ErrorCode.PeerUnreachable or ErrorCode.DiskFull || failure.Outage?.Kind == OutageKind.Server;

    // The digest in the name makes a repeated copy harmless. The original's mode is unknown, and may be private.
    private async Task<string> CopyAsideAsync(
        RemoteFile file, string copy, Digest content, CancellationToken cancellationToken)
    {
        DataRef.Uri place = new(
            move.Remote.Scheme, KeptFiles.PlaceOf(UrlOf(file).Rest, $"{owner.Campaign}.{content.ToString()[..8]}"));
        FileCalls.SetMode(copy, FileStat.OwnerReads | FileStat.OwnerWrites);
        RemoteFile only = new("", file.SizeBytes) { Digest = content };
        await mover.SendAsync(
            move with { Remote = place, Files = [only], LocalPath = copy, StatePath = null }, cancellationToken);
        return place.Redacted;
    }
}
