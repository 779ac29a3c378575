using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Ownership;
using Swarm.Agent.Storage.Workspaces;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Publishes stored outputs at their user-visible paths, before the attempt's result is reported. It first prepares all
/// files under temporary names and then renames them, so each file, and each new folder, appears atomically.
/// </summary>
internal sealed class OutputPublisher(DiskContentStore store, PublicationRights rights, FileOwners owners)
{
    private const int MaxReasonLength = 300;

    private readonly string _own = FileCalls.RealPath(store.Folders.Own) ?? store.Folders.Own;
    private readonly PendingFiles _pending = new();
    private readonly PathClaims _claims = new(store.Folders);

    /// <summary>Held while published files are replaced.</summary>
    internal Lock Gate => _pending.Gate;

    private string Root => store.Folders.Root;

    private string RealRoot => field ??= FileCalls.RealPath(Root) ?? Root;

    /// <summary>Fails an attempt before its program runs if a destination is already known to be unusable.</summary>
    /// <exception cref="SwarmException">A path escapes the root, or its folder may not be written.</exception>
    internal async ValueTask CheckDestinationsAsync(Workspace workspace, CancellationToken cancellationToken)
    {
        OutputPlace[] places =
        [
            .. workspace.Outputs.Where(
                place => place.Ref is DataRef.At && !workspace.Order.Spec.OptionalOutputs.Contains(place.Ref)),
        ];
        await rights.RequireAsync(workspace.Order, places.Select(place => place.PublishedPath), cancellationToken);
        foreach (OutputPlace place in places)
        {
            string path = Path.Combine(Root, place.PublishedPath);
            while (!Directory.Exists(path))
            {
                path = Path.GetDirectoryName(path)!;
            }

            string real = FileCalls.RealPath(path) ?? path;
            if (!RefPath.IsWithin(real, RealRoot))
            {
                throw new SwarmException(
                    ErrorCode.BadReference,
                    $"'{Printable.Of(place.Ref.ToString())}' cannot be published: a link leads out of the agent's "
                    + $"root, to '{Printable.Of(real)}'; mount that folder below the root, or publish elsewhere");
            }

            // An output that is there already may need no change, and a folder may have writable subfolders.
            if (!FileCalls.MayWrite(real) && !HasEntries(Path.Combine(Root, place.PublishedPath)))
            {
                throw NotPublished(place.PublishedPath, $"the agent's user may not write in '{Printable.Of(real)}'");
            }
        }
    }

    /// <summary>Publishes an accepted result that a release up to 0.2.0 left in a workspace.</summary>
    /// <exception cref="SwarmException">A destination is unusable or taken, or the disk is full.</exception>
    internal async ValueTask PublishLeftoverAsync(string runFolder, CancellationToken cancellationToken)
    {
        if (PublishItem.Read(runFolder) is [{ PrecedesResult: false }, ..] items)
        {
            (await PublishAsync(items, runFolder, null, null, cancellationToken)).Confirm();
        }
    }

    /// <summary>Publishes the outputs of an attempt. After a failure, the destinations are as they were.</summary>
    /// <param name="items">The outputs.</param>
    /// <param name="runFolder">The attempt's workspace.</param>
    /// <param name="order">The attempt; null if its result was accepted before this process started.</param>
    /// <param name="firing">The files of its trigger's other firings; null if no trigger started its campaign.</param>
    /// <param name="cancellationToken">Canceled when the attempt is closed. It then replaces no file.</param>
    /// <exception cref="SwarmException">A destination is unusable or taken, or the disk is full.</exception>
    internal async ValueTask<Publication> PublishAsync(
        IReadOnlyList<PublishItem> items,
        string runFolder,
        RunOrder? order,
        FiringFiles? firing,
        CancellationToken cancellationToken)
    {
        ReplaceableFiles replaceable = new(store, owners);
        Publication publication = new(_pending, runFolder, replaceable);
        List<PreparedOutput> prepared = [];
        PreparedFolders folders = new(Root);
        string current = "";
        bool isDone = false;
        _pending.Begin();
        try
        {
            FileRights? confined =
                await rights.RequireAsync(order, items.Select(item => item.Target), cancellationToken);
            foreach (IGrouping<string, PublishItem> output in
                items.GroupBy(item => item.Place, StringComparer.Ordinal))
            {
                current = output.Key;
                prepared.Add(Locate(output, folders, publication));
                PrepareFolders(prepared[^1], output, folders, publication);
            }

            await PrepareFilesAsync(prepared, order, failed => current = failed, cancellationToken);
            Dictionary<string, FileStat> links = await OrderTimesAsync(prepared, cancellationToken);
            List<string> superseded = await FindSupersededAsync(items, order, cancellationToken);
            superseded.RemoveAll(path => !replaceable.Contains(Path.GetRelativePath(RealRoot, path), path));
            YieldToNewer(prepared, firing, publication);
            Examine(prepared, order, replaceable, publication);
            rights.Record(order, prepared, firing);
            lock (_pending.Gate)
            {
                // The core closes an attempt before it starts the next one, so a closed one cannot get past this.
                cancellationToken.ThrowIfCancellationRequested();
                IReadOnlySet<string> yielded = order is null ? new HashSet<string>() : _claims.Claim(order, items);
                foreach (PreparedOutput output in prepared)
                {
                    current = output.Name;
                    Commit(output, links, yielded, publication, confined, firing);
                }

                superseded.ForEach(publication.Remove);
            }

            isDone = true;
            return publication;
        }
        catch (SwarmException failure) when (failure.Code == ErrorCode.TransferFailed)
        {
            throw NotPublished(current, (failure.InnerException ?? failure).Message);
        }
        catch (IOException failure) when (DiskFailure.IsFull(failure))
        {
            throw DiskFailure.Of(failure, Path.Combine(Root, current));
        }
        catch (Exception failure) when (failure is IOException or UnauthorizedAccessException)
        {
            throw NotPublished(current, failure.Message);
        }
        finally
        {
            prepared.ForEach(output => output.RemoveTemporaries());
            _pending.End();
            if (!isDone)
            {
                publication.Withdraw();
            }
        }
    }

    private static bool HasEntries(string path) =>
        File.Exists(path) || (Directory.Exists(path) && Directory.EnumerateFileSystemEntries(path).Any());

    // Not an infrastructure failure: running the program again would end in the same way.
    private SwarmException NotPublished(string place, string why) => new(
        ErrorCode.OutputRejected,
        $"'{Printable.Of(Path.Combine(Root, place))}' cannot be published: "
        + $"{Printable.Of(why.TrimEnd('.'), MaxReasonLength)}; make its folder writable for the agent's user, and run "
        + "'swarm campaign retry'");

    private PreparedOutput Locate(
        IGrouping<string, PublishItem> output, PreparedFolders folders, Publication publication)
    {
        publication.NoteNewFolders(Path.GetDirectoryName(Path.Combine(Root, output.Key))!);
        string place = folders.Prepare(output.Key);
        if (RefPath.IsWithin(place, _own))
        {
            throw new SwarmException(
                ErrorCode.BadReference, $"'{output.Key}' leads into the agent's own folder; publish elsewhere");
        }

        bool isNewFolder = output.Any(item => item.Below.Length > 0) && FileCalls.Stat(place, follow: false) is null;
        return new PreparedOutput(output.Key, place, isNewFolder ? DiskContentStore.TemporarySiblingOf(place) : null);
    }

    private void PrepareFolders(
        PreparedOutput output, IEnumerable<PublishItem> items, PreparedFolders folders, Publication publication)
    {
        PreparedFolders? inNewFolder = output.NewFolder is null ? null : new(output.NewFolder);
        foreach (PublishItem item in items)
        {
            string named = Path.Combine(Root, item.Target);
            if (item.IsDirectory)
            {
                _pending.Adopt(named);
            }

            publication.NoteNewFolders(item.IsDirectory ? named : Path.GetDirectoryName(named)!);
            string path = inNewFolder?.Prepare(item.Below) ?? folders.Prepare(item.Target);
            if (item.IsDirectory)
            {
                MakeFolder(path);
            }

            output.Files.Add(new PreparedOutput.Entry(item, path));
        }
    }

    private async ValueTask PrepareFilesAsync(
        List<PreparedOutput> prepared, RunOrder? order, Action<string> onFailure, CancellationToken cancellationToken)
    {
        (PreparedOutput, PreparedOutput.Entry)[] files =
            [.. from output in prepared from file in output.Files where !file.Item.IsDirectory select (output, file)];
        await FileBatch.ForAsync(files.Length, PrepareAsync, cancellationToken);

        async ValueTask PrepareAsync(int index, CancellationToken token)
        {
            (PreparedOutput output, PreparedOutput.Entry file) = files[index];
            (PublishItem item, string path) = file;
            try
            {
                if (output.NewFolder is not null || !await IsPublishedAsync(item, path, token))
                {
                    file.Temporary = output.NewFolder is null ? DiskContentStore.TemporarySiblingOf(path) : path;
                    int? mode = !rights.Closes(item, order) ? item.Mode
                        : ContentModes.Closed(item.Mode ?? store.Require(DigestOf(item), item.Executable).Facts.Mode);
                    await store.PublishAsync(DigestOf(item), file.Temporary, item.Executable, mode, token);
                }
            }
            catch (Exception failure) when (failure is not OperationCanceledException)
            {
                onFailure(output.Name);
                throw;
            }
        }
    }

    private static void MakeFolder(string path)
    {
        if (!FileCalls.TryMakeFolder(path) && !Directory.Exists(path))
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(path)}' is a file; remove it, or publish the folder under another name");
        }
    }

    // Whether the file that is there can stay. A writable one is the user's own, whose mode is not ours to judge.
    private async ValueTask<bool> IsPublishedAsync(PublishItem item, string path, CancellationToken cancellationToken)
    {
        _pending.Adopt(path);
        if (FileCalls.Stat(path, follow: false) is not { } there)
        {
            return false;
        }

        if (there.IsFolder)
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(path)}' is a folder; remove it, or publish under another name");
        }

        Digest digest = DigestOf(item);
        ushort allowed = ContentModes.Of(item.Executable, item.Mode ?? FileStat.ReadOnly);
        return there.IsExecutable == item.Executable
            && (there.IsWritable || (there.Mode & FileStat.ReadOnly & ~allowed) == 0)
            && (store.SizeOf(digest) ?? there.SizeBytes) == there.SizeBytes
            && (store.IsLinkTo(there, digest) || await HasContentAsync(path, item.Content, cancellationToken));
    }

    private async ValueTask<Dictionary<string, FileStat>> OrderTimesAsync(
        List<PreparedOutput> prepared, CancellationToken cancellationToken)
    {
        if (prepared is [{ Files: [{ Item.Window: { NotAfter: > 0 } window }, ..] }, ..])
        {
            return await store.WriteOrder.ApplyAsync(
                prepared.SelectMany(output => output.Files).Where(file => !file.Item.IsDirectory).Select(file =>
                    new OrderedFile(file.Temporary ?? file.Path, DigestOf(file.Item), 1, 0, file.Item.WriteOrder)
                    {
                        IsVisible = file.Temporary is null,
                    }),
                window,
                cancellationToken);
        }

        return [];
    }

    // The unchanged files that an earlier attempt of the activity published, and that this one has not made.
    private async ValueTask<List<string>> FindSupersededAsync(
        IReadOnlyList<PublishItem> items, RunOrder? order, CancellationToken cancellationToken)
    {
        List<string> superseded = [];
        if (order is null || order.Attempt == Attempt.First)
        {
            return superseded;
        }

        Dictionary<string, PathClaims.Entry> claims;
        lock (_pending.Gate)
        {
            claims = new(_claims.Of(order.Activity.Campaign), StringComparer.Ordinal);
        }

        HashSet<string> made = [.. items.Select(item => item.Target)];
        foreach ((string target, PathClaims.Entry claim) in claims)
        {
            if (claim.Activity == order.Spec.Name && !made.Contains(target)
                && await HasContentAsync(Path.Combine(Root, target), claim.Content, cancellationToken))
            {
                superseded.Add(SafePath.Prepare(Root, target));
            }
        }

        // Files in the activity's own folder have no claims. Those that are read-only links came from the store.
        string own = Path.Combine(RealRoot, PathClaims.OwnFolderOf(order));
        EnumerationOptions all = new() { RecurseSubdirectories = true, AttributesToSkip = FileAttributes.ReparsePoint };
        foreach (string path in Directory.Exists(own) ? Directory.GetFiles(own, "*", all) : [])
        {
            string target = Path.GetRelativePath(RealRoot, path);
            if (!made.Contains(target) && !claims.ContainsKey(target) && !AgentFolders.IsOwn(target)
                && FileCalls.Stat(path, follow: false) is { IsWritable: false, Links: > 1 })
            {
                superseded.Add(path);
            }
        }

        return superseded;
    }

    // Such files are dropped before they are recorded, because many records would displace that of the file that stays.
    private static void YieldToNewer(List<PreparedOutput> prepared, FiringFiles? firing, Publication publication)
    {
        foreach (PreparedOutput.Entry file in
            prepared.Where(output => output.NewFolder is null).SelectMany(output => output.Files))
        {
            if (file.Temporary is { } temporary && firing?.HasNewer(file.Path) == true)
            {
                FileCalls.TryDelete(temporary);
                file.Temporary = null;
                publication.Yielded.Add(file.Item.Target);
            }
        }
    }

    // Hashing a file that is in the way may take long, so it precedes the lock.
    private static void Examine(
        List<PreparedOutput> prepared, RunOrder? order, ReplaceableFiles replaceable, Publication publication)
    {
        foreach (PreparedOutput.Entry file in
            prepared.Where(output => output.NewFolder is null).SelectMany(output => output.Files))
        {
            if (file.Temporary is not null)
            {
                _ = replaceable.Contains(file.Item.Target, file.Path);
            }

            if (order is { Attempt.Number: > 1 } or { IsAdopted: true })
            {
                publication.NoteKeptEarlier(file.Path);
            }
        }
    }

    private void Commit(
        PreparedOutput output,
        Dictionary<string, FileStat> links,
        IReadOnlySet<string> yielded,
        Publication publication,
        FileRights? confined,
        FiringFiles? firing)
    {
        if (output.NewFolder is { } folder && FileCalls.TryRename(folder, output.Path))
        {
            foreach (PreparedOutput.Entry file in output.Files.Where(file => !file.Item.IsDirectory))
            {
                publication.NoteCreated(
                    Path.Combine(output.Path, file.Item.Below),
                    links.TryGetValue(file.Path, out FileStat link) ? link : null);
            }

            output.Files.Clear();
            return;
        }

        // Also for a new folder that another attempt has created meanwhile.
        PreparedFolders folders = new(Root);
        foreach (PreparedOutput.Entry file in output.Files)
        {
            (PublishItem item, string? temporary) = (file.Item, file.Temporary);
            string target = output.NewFolder is null ? file.Path : folders.Prepare(item.Target);
            if (item.IsDirectory)
            {
                MakeFolder(target);
            }
            else if (temporary is not null && firing?.HasNewer(target) == true)
            {
                publication.Yielded.Add(item.Target);
            }
            else if (temporary is not null && !(yielded.Contains(item.Target) && File.Exists(target)))
            {
                publication.Replace(item.Target, target, temporary, confined);
            }
        }
    }

    internal static Digest DigestOf(PublishItem item) => Digest.TryParse(item.Content, out Digest digest) ? digest
        : throw new SwarmException(ErrorCode.TransferFailed, $"'{Printable.Of(item.Content)}' is not a digest");

    private static async ValueTask<bool> HasContentAsync(
        string path, string content, CancellationToken cancellationToken) =>
        FileCalls.Stat(path, follow: false) is { IsFile: true } && FileCalls.MayRead(path)
        && (await FileHasher.HashAsync(path, cancellationToken)).Digest.ToString() == content;
}
