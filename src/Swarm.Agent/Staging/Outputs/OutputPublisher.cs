using Swarm.Agent.Platform;
using Swarm.Agent.Storage;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Publishes stored outputs at their user-visible paths. Each file, and each new folder, appears atomically.
/// </summary>
internal sealed class OutputPublisher(DiskContentStore store)
{
    private readonly string _own = FileCalls.RealPath(store.Folders.Own) ?? store.Folders.Own;

    /// <summary>Publishes the outputs of an attempt.</summary>
    /// <exception cref="SwarmException">A path escapes the root or is taken, or the disk is full.</exception>
    internal async ValueTask PublishAsync(IReadOnlyList<PublishItem> items, CancellationToken cancellationToken)
    {
        foreach (IGrouping<string, PublishItem> output in items.GroupBy(item => item.Place, StringComparer.Ordinal))
        {
            string place = SafePath.Prepare(store.Folders.Root, output.Key);
            if (RefPath.IsWithin(place, _own))
            {
                throw new SwarmException(
                    ErrorCode.BadReference, $"'{output.Key}' leads into the agent's own folder; publish elsewhere");
            }

            bool isFolder = output.Any(item => item.Below.Length > 0);
            bool isDone = isFolder
                && FileCalls.Stat(place, follow: false) is null
                && await TryPublishFolderAsync(output, place, cancellationToken);
            if (!isDone)
            {
                foreach (PublishItem item in output)
                {
                    await PublishFileAsync(item, SafePath.Prepare(store.Folders.Root, item.Target), cancellationToken);
                }
            }
        }

        if (items is [{ Window.NotAfter: > 0 } first, ..])
        {
            await store.WriteOrder.ApplyAsync(
                items.Where(item => !item.IsDirectory).Select(item => new OrderedFile(
                    Path.Combine(store.Folders.Root, item.Target), DigestOf(item), 1, 0, item.WriteOrder)),
                first.Window,
                cancellationToken);
        }
    }

    // Returns false if the folder was created concurrently; its files are then published one by one.
    private async ValueTask<bool> TryPublishFolderAsync(
        IEnumerable<PublishItem> items, string place, CancellationToken cancellationToken)
    {
        string temporary = DiskContentStore.TemporarySiblingOf(place);
        Directory.CreateDirectory(temporary);
        try
        {
            foreach (PublishItem item in items)
            {
                await PublishFileAsync(item, SafePath.Prepare(temporary, item.Below), cancellationToken);
            }

            Directory.Move(temporary, place);
            return true;
        }
        catch (IOException failure)
        {
            return Directory.Exists(place) ? false : throw DiskFailure.Of(failure, place);
        }
        finally
        {
            FolderRemoval.Remove(temporary);
        }
    }

    private async ValueTask PublishFileAsync(PublishItem item, string target, CancellationToken cancellationToken)
    {
        if (item.IsDirectory)
        {
            if (!FileCalls.TryMakeFolder(target) && !Directory.Exists(target))
            {
                throw new SwarmException(
                    ErrorCode.BadReference,
                    $"'{Printable.Of(target)}' is a file; remove it, or publish the folder under another name");
            }

            return;
        }

        Digest digest = DigestOf(item);
        FileStat? there = FileCalls.Stat(target, follow: false);
        if (there is { IsFolder: true })
        {
            throw new SwarmException(
                ErrorCode.BadReference,
                $"'{Printable.Of(target)}' is a folder; remove it, or publish under another name");
        }

        if (there is null || !await IsSameAsync(target, there.Value, digest, cancellationToken))
        {
            await store.PublishAsync(digest, target, item.Executable, cancellationToken);
        }
    }

    private static Digest DigestOf(PublishItem item) => Digest.TryParse(item.Content, out Digest digest) ? digest
        : throw new SwarmException(ErrorCode.TransferFailed, $"'{Printable.Of(item.Content)}' is not a digest");

    private static async ValueTask<bool> IsSameAsync(
        string path, FileStat facts, Digest digest, CancellationToken cancellationToken) =>
        facts.IsFile && (await FileHasher.HashAsync(path, cancellationToken)).Digest == digest;
}
