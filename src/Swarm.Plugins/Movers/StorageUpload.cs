using Swarm.Model;

namespace Swarm.Plugins.Movers;

/// <summary>Uploads the files of one output. A failure shows no partial file, and never loses an older one.</summary>
internal sealed class StorageUpload(StorageTool tool, StorageSession session, MoveRequest move)
{
    // An upload shows no progress, so it is ended if it is slower than this on average.
    private const double MinBytesPerSecond = 64 * 1024;

    private static readonly TimeSpan s_cleanupLimit = TimeSpan.FromSeconds(10);
    private static readonly TimeSpan s_maxUpload = TimeSpan.FromDays(30);

    /// <param name="root">The output's URL.</param>
    /// <param name="existing">The paths of what is there already. That of a folder ends in a slash.</param>
    /// <param name="cancellationToken">Stops the upload.</param>
    /// <exception cref="SwarmException">It failed.</exception>
    internal async Task RunAsync(StorageUrl root, HashSet<string> existing, CancellationToken cancellationToken)
    {
        // WebDAV deletes a whole folder when a file is renamed to it.
        HashSet<string> folders = [.. existing.SelectMany(FoldersAbove)];
        string[] paths = [.. move.Files.Select(file => file.Path)];
        if (paths.Intersect(folders).Concat(paths.SelectMany(FoldersAbove).Intersect(existing)).FirstOrDefault()
            is { } clash)
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"{root.Below(clash).Shown} is a {(folders.Contains(clash) ? "folder" : "file")}, and the output is "
                + "not; remove it, or choose another destination");
        }

        StorageUrl[] targets = [.. paths.Select(root.Below)];
        foreach (StorageUrl folder in tool.MakeFolder.Count == 0 ? [] : targets.Select(url => url.Parent).Distinct())
        {
            await session.RunAsync(
                tool.Fill(tool.MakeFolder, folder), folder, session.RequestLimit, null, cancellationToken);
        }

        foreach ((RemoteFile file, StorageUrl target) in move.Files.Zip(targets))
        {
            await (tool.Rename.Count == 0
                ? PutAsync(file, target, target, cancellationToken)
                : PutAndRenameAsync(file, target, existing.Contains(file.Path), cancellationToken));
        }
    }

    /// <summary>The folders that contain a path, up to the empty one.</summary>
    internal static IEnumerable<string> FoldersAbove(string path)
    {
        while (path.Length > 0)
        {
            yield return path = path[..Math.Max(0, path.LastIndexOf('/'))];
        }
    }

    private async Task PutAsync(
        RemoteFile file, StorageUrl place, StorageUrl target, CancellationToken cancellationToken)
    {
        string path = move.PathOf(file);
        long sizeBytes = new FileInfo(File.ResolveLinkTarget(path, returnFinalTarget: true)?.FullName ?? path).Length;
        double rate = move.MaxBytesPerSecond > 0
            ? Math.Min(MinBytesPerSecond, move.MaxBytesPerSecond / 2.0) : MinBytesPerSecond;
        TimeSpan limit = TimeSpan.FromSeconds(
            Math.Min(session.RequestLimit.TotalSeconds + (sizeBytes / rate), s_maxUpload.TotalSeconds));
        string[] put = tool.WithRate(tool.Fill(tool.Put, place, path), move.MaxBytesPerSecond);
        try
        {
            await session.RunAsync(put, target, limit, null, cancellationToken);
        }
        catch (SwarmException failure) when (failure.Code == ErrorCode.InputMissing && tool.CannotReplace)
        {
            // Pelican has one exit code for a missing file and a missing token, and another agent may have a token.
            throw new SwarmException(ErrorCode.TransferFailed, failure.Message, failure);
        }

        move.Moved(sizeBytes);
    }

    private async Task PutAndRenameAsync(
        RemoteFile file, StorageUrl target, bool exists, CancellationToken cancellationToken)
    {
        StorageUrl partial = target.Parent.Below($".swarm-partial-{Guid.NewGuid():N}");
        try
        {
            await PutAsync(file, partial, target, cancellationToken);
            try
            {
                await RenameAsync(partial, target, cancellationToken);
            }
            catch (SwarmException failure) when (exists && failure.Code == ErrorCode.TransferFailed)
            {
                await SwapAsync(partial, target);
            }
        }
        catch (Exception failure) when (failure is SwarmException or OperationCanceledException)
        {
            await TryRemoveAsync(partial);
            throw;
        }
    }

    // iRODS and SRM do not rename over a file. This is not canceled, because the old file has another name meanwhile.
    private async Task SwapAsync(StorageUrl partial, StorageUrl target)
    {
        StorageUrl old = target.Parent.Below($".swarm-old-{Guid.NewGuid():N}");
        await RenameAsync(target, old, CancellationToken.None);
        try
        {
            await RenameAsync(partial, target, CancellationToken.None);
        }
        catch (SwarmException)
        {
            try
            {
                await RenameAsync(old, target, CancellationToken.None);
            }
            catch (SwarmException stuck)
            {
                throw new SwarmException(
                    stuck.Code, $"the earlier file is now {old.Shown}; rename it if you need it: {stuck.Message}");
            }

            throw;
        }

        await TryRemoveAsync(old);
    }

    private Task RenameAsync(StorageUrl from, StorageUrl to, CancellationToken cancellationToken) =>
        session.RunAsync(tool.Fill(tool.Rename, from, to: to), to, session.RequestLimit, null, cancellationToken);

    private async Task TryRemoveAsync(StorageUrl url)
    {
        try
        {
            if (tool.Remove.Count > 0)
            {
                await session.RunAsync(tool.Fill(tool.Remove, url), url, s_cleanupLimit, null, CancellationToken.None);
            }
        }
        catch (SwarmException)
        {
            // The file may not exist, and no listing shows it.
        }
    }
}
