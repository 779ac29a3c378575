using System.Threading.Channels;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Platform;
using Swarm.Agent.Storage.Content;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>
/// Protects results from a program that unlocks a linked input. While its call to open the file waits, a copy takes the
/// file's place in the store and wherever it is published. If no copy can be made in time, the call fails.
/// </summary>
/// <param name="findPublished">Lists the paths at which some content was published.</param>
internal sealed class CopyOnWrite(
    DiskContentStore store, Func<Digest, IAsyncEnumerable<string>> findPublished, TimeProvider time, ILogger logger)
{
    /// <summary>How long a writer may wait for the copy.</summary>
    internal TimeSpan Limit { get; init; } = LeaseBreakers.MaxWait * 0.75;

    /// <param name="linked">The file's status before the program started.</param>
    /// <param name="beforeRelease">Called while a writer still waits.</param>
    internal async Task GuardAsync(FileLease lease, FileStat linked, Digest digest, Action beforeRelease)
    {
        Task<bool>? copying = null;
        while (await lease.Break)
        {
            beforeRelease();
            copying = copying is null || (copying.IsCompleted && !await copying)
                ? TryReplaceAllAsync(lease, linked, digest) : copying;
            await Signal.WaitAsync([copying], Limit, time, CancellationToken.None);
            bool isLate = !copying.IsCompleted;
            if (!isLate && await copying)
            {
                lease.Release();
                return;
            }

            // If a writer still gets through, InputWatch fails the file's readers and quarantines it.
            await LeaseBreakers.RefuseAsync(lease, linked, mayWait: isLate, time);
        }

        await (copying ?? Task.CompletedTask);
    }

    private async Task<bool> TryReplaceAllAsync(FileLease lease, FileStat linked, Digest digest)
    {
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

            return true;
        }
        catch (Exception failure) when (failure is SwarmException or IOException or UnauthorizedAccessException
            or ChannelClosedException or OperationCanceledException)
        {
            Log.NotCopiedOnWrite(logger, digest.ToString(), failure.Message);
            return false;
        }
        finally
        {
            FileCalls.TryDelete(copy);
        }
    }

    private static bool IsLinkTo(string path, FileStat linked) =>
        FileCalls.Stat(path, follow: false)?.Inode == linked.Inode;

    private static void Replace(string path, FileStat linked, string copy)
    {
        string sibling = DiskContentStore.TemporarySiblingOf(path);
        try
        {
            if (!FileCalls.TryLink(copy, sibling))
            {
                throw new IOException($"no file can be created beside '{Printable.Of(path)}'");
            }

            // A later result may have taken the path during the copying.
            if (IsLinkTo(path, linked))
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
