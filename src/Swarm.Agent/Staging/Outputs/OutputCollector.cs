using System.Collections.Concurrent;
using System.Text;
using Swarm.Agent.Platform;
using Swarm.Agent.Staging.Published;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>Imports an attempt's outputs into the content store and builds their manifest.</summary>
internal sealed class OutputCollector(DiskContentStore store, RealPathGuard guard, TimeProvider time)
{
    // Linux's PATH_MAX, less the terminator and the length of a temporary sibling name.
    private const int MaxDiskPathBytes = 4095 - 48;

    /// <summary>Imports all declared outputs into the local store.</summary>
    /// <param name="write">
    /// Runs a step that needs disk space, and may repeat it. The whole cannot be repeated, because storing a file
    /// changes its time and mode.
    /// </param>
    /// <param name="keepStatus">Saves those times and modes, or puts back what an earlier process saved.</param>
    /// <exception cref="SwarmException">
    /// An output is missing or has an unsupported file type, or the disk is full.
    /// </exception>
    internal async ValueTask<StoredOutputs> CollectAsync(
        InputLayout inputs,
        long beganNanos,
        GrowingOutputs? hashed,
        ContentPins.Scope pins,
        Func<Func<Task>, Task> write,
        Action<(FoundFile File, string Path)[]> keepStatus,
        CancellationToken cancellationToken)
    {
        Workspace workspace = inputs.Workspace;
        if (!workspace.HasOutputs)
        {
            return StoredOutputs.None;
        }

        MountedOutputs mounted = new(inputs, store);
        (FoundFile File, string Path)[] found = [.. Find(inputs).SelectMany(mounted.Resolve)];
        KeptLinks.RequireNone(inputs, found);
        FolderModes folders = new(workspace.Root);
        found = [.. found.Select(
            one => (one.File with { Stat = folders.Restrict(one.File.Path, one.File.Stat) }, one.Path))];
        await write(() =>
        {
            keepStatus(found);
            return Task.CompletedTask;
        });
        await write(async () => await mounted.CopyAsync(found, cancellationToken));
        Dictionary<string, ushort> modes = new(StringComparer.Ordinal);
        foreach ((FoundFile file, string path) in found)
        {
            modes[path] = file.Stat.Mode;
            RefuseUnusable(path, path);
            (string place, string below) = PublishItem.Locate(workspace, path);
            RefuseUnusable(RefPath.Join(place, below), path);
        }

        // Symbolic links can give a file several names, and it is read only once. Of equal files the earliest should
        // become the blob, whose time then fits the order.
        (FoundFile File, string Path)[] distinct =
            [.. found.DistinctBy(one => one.File.Path).OrderBy(one => one.File.Stat.WrittenNanos)];
        ConcurrentDictionary<string, OutputFile> stored = new(StringComparer.Ordinal);
        await write(async () => await FileBatch.ForAsync(
            distinct.Length,
            async (i, token) => stored[distinct[i].File.Path] = stored.GetValueOrDefault(distinct[i].File.Path)
                ?? await CollectAsync(distinct[i], StatusOf(distinct[i].File), hashed, pins, token),
            cancellationToken));
        IReadOnlyList<OutputFile> ranked = WriteOrder.Ranked(
            [.. found.Select(one => (stored[one.File.Path] with { Path = one.Path }, one.File.Stat.WrittenNanos))]);

        // Sealing changed the times of large files. While only this workspace links to them, they can be put in order.
        WriteWindow window = WriteWindow.Since(beganNanos, time);
        if (!store.WriteOrder.IsInOrder(
            ranked.Zip(found, (file, one) => (1, 0, file.WriteOrder, StatusOf(one.File)?.WrittenNanos)), window))
        {
            store.WriteOrder.Prepare(
                ranked.Zip(found, (file, one) => new OrderedFile(one.File.Path, file.Digest, 1, 0, file.WriteOrder)),
                window,
                isInStore: false);
        }

        return new StoredOutputs(ranked, beganNanos) { Modes = modes };

        // A mounted original has been replaced by a copy since it was found.
        FileStat? StatusOf(FoundFile file) =>
            inputs.Mounts.Count == 0 && VerifiedFiles.Covers(file.Stat) ? file.Stat : null;
    }

    /// <summary>Records where the outputs will be published, and builds their manifest.</summary>
    /// <exception cref="SwarmException">The disk is full, or the owner may not write there.</exception>
    internal async ValueTask<RecordedOutputs> RecordAsync(
        StoredOutputs stored, Workspace workspace, ContentPins.Scope pins, CancellationToken cancellationToken)
    {
        IReadOnlyList<OutputFile> outputs = stored.Files;
        if (outputs.Count == 0)
        {
            return RecordedOutputs.None;
        }

        ActivitySpec spec = workspace.Order.Spec;
        PublishItem[] items = [];
        if (!spec.IsIntermediate || spec.Outputs.Any(output => output is DataRef.Uri))
        {
            WriteWindow window = WriteWindow.Since(stored.BeganNanos, time);
            items = [.. outputs.Select(file => PublishItem.Of(workspace, file, window, stored.ModeOf(file)))];
            guard.RequireWritable(workspace.Order.Owner, items.Select(item => item.Target));
            PublishItem.Write(workspace.Root, items);
        }

        await store.EnsureEmptyBlobAsync(outputs, pins, cancellationToken);
        OutputManifest manifest = await BuildManifestAsync(outputs, pins, cancellationToken);
        if (manifest.Files is null && items.Length > 0)
        {
            PublishedLists.Keep(store, workspace.Order.Activity.Campaign, manifest.Digest);
        }

        return new RecordedOutputs(manifest, items);
    }

    private static (FoundFile File, string Path)[] Find(InputLayout inputs)
    {
        try
        {
            return [.. new OutputFinder(inputs.Workspace, inputs).Find().Select(one => (one.Value, one.Key))];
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
        (FoundFile File, string Path) found,
        FileStat? status,
        GrowingOutputs? hashed,
        ContentPins.Scope pins,
        CancellationToken cancellationToken)
    {
        if (found.File.Stat.IsFolder)
        {
            return OutputFile.EmptyDirectory(found.Path);
        }

        try
        {
            using PrefixHash? prefix = hashed?.TakePrefix(found.File.Stat.Inode);
            OutputFile file = await store.ImportOutputAsync(
                found.File.Path, status, ContentModes.MaskOf(found.File.Stat.Mode), prefix, pins, cancellationToken);
            if (prefix?.Copy is { ConfirmedBytes: > 0 } early && file.SizeBytes >= GrowingOutputs.MinSizeBytes)
            {
                string blob = store.Require(file.Digest, file.Executable).Path;
                await store.Shared.FinishEarlyAsync(
                    early, blob, file.Digest, ContentModes.Like(blob, file.Executable), cancellationToken);
            }

            return file;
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
        IReadOnlyList<OutputFile> outputs, ContentPins.Scope pins, CancellationToken cancellationToken)
    {
        OutputFile[] files = [.. outputs.OrderBy(file => file.Path, StringComparer.Ordinal)];
        OutputManifest manifest = OutputManifest.Of(files);
        if (manifest.Files is null)
        {
            pins.Pin(manifest.Digest);
            await store.ImportAsync(OutputManifest.Encode(files), cancellationToken);
        }

        return manifest;
    }
}
