using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Protects results from a program that unlocks a linked input. While its call to open the file waits, a copy takes the
/// file's place in the store and wherever it is published.
/// </summary>
/// <param name="findPublished">Lists the paths at which some content was published.</param>
internal sealed class CopyOnWrite(
    DiskContentStore store, Func<Digest, IAsyncEnumerable<string>> findPublished, ILogger logger)
{
    /// <param name="linked">The file's status before the program started.</param>
    internal async Task GuardAsync(FileLease lease, FileStat linked, Digest digest)
    {
        if (!await lease.Break)
        {
            return;
        }

        string copy = Path.Combine(store.Folders.Content, $"copy-{Guid.NewGuid():N}");
        try
        {
            // Each reader of the file has a lease, and the first one does the work.
            using IDisposable turn = await store.EnterPartialAsync(digest, CancellationToken.None);
            await foreach (string path in store.PlacesOf(digest).ToAsyncEnumerable().Concat(findPublished(digest))
                .Where(path => IsLinkTo(path, linked)))
            {
                await (File.Exists(copy) ? Task.CompletedTask : CopyAsync(lease.Path, copy, linked));
                Replace(path, linked, copy);
            }
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException
            or ChannelClosedException or OperationCanceledException)
        {
            // If the file is then changed, SharedInputCheck fails its readers and quarantines it.
            Log.NotCopiedOnWrite(logger, digest.ToString(), failure.Message);
        }
        finally
        {
            FileCalls.TryDelete(copy);
            lease.Release();
        }
    }

    private static bool IsLinkTo(string path, FileStat linked) =>
        FileCalls.Stat(path, follow: false)?.Inode == linked.Inode;

    private static void Replace(string path, FileStat linked, string copy)
    {
        string sibling = DiskContentStore.TemporarySiblingOf(path);
        try
        {
            // A later result may have taken the path during the copying.
            if (FileCalls.TryLink(copy, sibling) && IsLinkTo(path, linked))
            {
                File.Move(sibling, path, overwrite: true);
            }
        }
        finally
        {
            FileCalls.TryDelete(sibling);
        }
    }

    private async Task CopyAsync(string source, string copy, FileStat linked)
    {
        await store.CopyAsync(source, copy, CancellationToken.None);

        // The time is read afterwards, so the copy has no seal if the kernel has let the writer continue meanwhile.
        FileCalls.TrySetWriteTime(copy, FileCalls.Stat(source, follow: true)?.WrittenNanos ?? 0);
        FileCalls.SetMode(copy, (ushort)(linked.Permissions & FileStat.Runnable));
    }
}
