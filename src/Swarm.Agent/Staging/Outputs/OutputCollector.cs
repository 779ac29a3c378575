using System.Collections.Concurrent;
using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Published;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>Imports an attempt's outputs into the content store and builds their manifest.</summary>
internal sealed class OutputCollector(
    DiskContentStore store, ManifestFormat format, RealPathGuard guard, TimeProvider time)
{
    // Linux's PATH_MAX, less the terminator and the length of a temporary sibling name.
    private const int MaxDiskPathBytes = 4095 - 48;

    /// <summary>Imports all declared outputs into the local store.</summary>
    /// <exception cref="SwarmException">
    /// An output is missing or has an unsupported file type, or the disk is full.
    /// </exception>
    internal async ValueTask<IReadOnlyList<OutputFile>> CollectAsync(
        Workspace workspace, CancellationToken cancellationToken)
    {
        if (workspace.Outputs.Count + workspace.Order.Spec.OutputPatterns.Count == 0)
        {
            return [];
        }

        (FoundFile File, string Path)[] found = Find(workspace);
        KeptLinks.RequireNone(workspace, found);
        foreach ((FoundFile file, string path) in found)
        {
            workspace.OutputModes[path] = file.Stat.Mode;
            RefuseUnusable(path, path);
            (string place, string below) = PublishItem.Locate(workspace, path);
            RefuseUnusable(RefPath.Join(place, below), path);
        }

        // Symbolic links can give a file several names, and it is read only once. Of equal files the earliest should
        // become the blob, whose time then fits the order.
        (FoundFile File, string Path)[] distinct =
            [.. found.DistinctBy(one => one.File.Path).OrderBy(one => one.File.Stat.WrittenNanos)];
        ConcurrentDictionary<string, OutputFile> stored = new(StringComparer.Ordinal);
        await FileBatch.ForAsync(
            distinct.Length,
            async (i, token) => stored[distinct[i].File.Path] = await CollectAsync(distinct[i], workspace, token),
            cancellationToken);
        IReadOnlyList<OutputFile> ranked = WriteOrder.Ranked(
            [.. found.Select(one => (stored[one.File.Path] with { Path = one.Path }, one.File.Stat.WrittenNanos))]);

        // Sealing changed the times. While only this workspace links to the files, they can be put in order again.
        store.WriteOrder.Prepare(
            ranked.Zip(found, (file, one) => new OrderedFile(one.File.Path, file.Digest, 1, 0, file.WriteOrder)),
            WriteWindow.Since(workspace.BeganNanos, time),
            isInStore: false);
        return format.ForActiveProtocol(ranked);
    }

    /// <summary>Records where the outputs will be published, and builds their manifest.</summary>
    /// <exception cref="SwarmException">The disk is full, or the owner may not write there.</exception>
    internal async ValueTask<OutputManifest> RecordAsync(
        IReadOnlyList<OutputFile> outputs, Workspace workspace, CancellationToken cancellationToken)
    {
        outputs = format.ForActiveProtocol(outputs);
        if (outputs.Count == 0)
        {
            return OutputManifest.Empty;
        }

        ActivitySpec spec = workspace.Order.Spec;
        if (!spec.IsIntermediate || spec.Outputs.Any(output => output is DataRef.Uri))
        {
            WriteWindow window = WriteWindow.Since(workspace.BeganNanos, time);
            PublishItem[] items = [.. outputs.Select(file => PublishItem.Of(workspace, file, window))];
            guard.RequireWritable(workspace.Order.Owner, items.Select(item => item.Target));
            PublishItem.Write(workspace.Root, items);
            workspace.Published = items;
        }

        await store.EnsureEmptyBlobAsync(outputs, workspace.Pins, cancellationToken);
        return await BuildManifestAsync(outputs, workspace, cancellationToken);
    }

    private static (FoundFile File, string Path)[] Find(Workspace workspace)
    {
        try
        {
            return [.. new OutputFinder(workspace).Find().Select(one => (one.Value, one.Key))];
        }
        catch (UnauthorizedAccessException refused)
        {
            // Another agent would only run the program again, with the same result.
            throw new SwarmException(
                ErrorCode.OutputRejected,
                $"a folder of its outputs cannot be read ({Printable.Of(refused.Message.TrimEnd('.'), 400)}); let the "
                + "program make it readable",
                refused);
        }
    }

    // Check now: consumers reject such paths, and an accepted result can no longer fail.
    private void RefuseUnusable(string path, string shownAs)
    {
        int length = Encoding.UTF8.GetByteCount(Path.Combine(store.Folders.Root, path));
        if (!RefPath.IsPlain(path) || length > MaxDiskPathBytes)
        {
            throw new SwarmException(
                ErrorCode.OutputRejected,
                $"'{Printable.Of(shownAs, 60)}' would be published at a path of {path.Length} characters; at most "
                + $"{RefPath.MaxLength} are allowed, and {MaxDiskPathBytes} bytes with the agent's root: use shorter "
                + "names");
        }
    }

    private async ValueTask<OutputFile> CollectAsync(
        (FoundFile File, string Path) found, Workspace workspace, CancellationToken cancellationToken)
    {
        if (found.File.Stat.IsFolder)
        {
            return OutputFile.EmptyDirectory(found.Path);
        }

        try
        {
            using PrefixHash? prefix = workspace.TakePrefix(found.File.Stat.Inode);
            return await store.ImportOutputAsync(found.File.Path, prefix, workspace.Pins, cancellationToken);
        }
        catch (UnauthorizedAccessException refused)
        {
            throw new SwarmException(
                ErrorCode.OutputRejected,
                $"'{Printable.Of(found.Path)}' cannot be read; let the program make it readable",
                refused);
        }
    }

    // A manifest that is too large for the log is stored as a blob, which consumers fetch by digest.
    private async ValueTask<OutputManifest> BuildManifestAsync(
        IReadOnlyList<OutputFile> outputs, Workspace workspace, CancellationToken cancellationToken)
    {
        OutputFile[] files = [.. outputs.OrderBy(file => file.Path, StringComparer.Ordinal)];
        OutputManifest manifest = OutputManifest.Of(files);
        if (manifest.Files is null)
        {
            workspace.Pins.Pin(manifest.Digest);
            await store.ImportAsync(OutputManifest.Encode(files), cancellationToken);
            if (workspace.Published.Count > 0)
            {
                PublishedLists.Keep(store, workspace.Order.Activity.Campaign, manifest.Digest);
            }
        }

        return manifest;
    }
}
