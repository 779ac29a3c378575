using System.Buffers;
using System.Collections.Concurrent;
using Microsoft.Win32.SafeHandles;
using Swarm.Agent.Platform;
using Swarm.Agent.Security.Signing;
using Swarm.Agent.Storage.Content;
using Swarm.Agent.Storage.Workspaces;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>
/// Hashes large outputs from the page cache while their program writes them, so that their readers start sooner.
/// The same pass writes the shared copy that a reader would otherwise wait for.
/// </summary>
/// <remarks>A file that it misses or gives up is hashed when it is collected, with the same result.</remarks>
/// <param name="workspace">Where the outputs are.</param>
/// <param name="store">Keeps the shared copies.</param>
/// <param name="needsCopy">Whether a file, by its path from the output directory, will need a shared copy.</param>
internal sealed class GrowingOutputs(Workspace workspace, DiskContentStore store, Predicate<string> needsCopy)
{
    /// <summary>Smaller files are hashed in milliseconds.</summary>
    internal const long MinSizeBytes = 4 << 20;

    // A look must stay cheap for a program that writes a million files.
    private const int MaxEntries = 128;
    private const int MaxChunksPerTurn = 64;

    private static readonly TimeSpan s_maxPause = TimeSpan.FromSeconds(3);

    // The programs need the cores too.
    private static readonly SemaphoreSlim s_slots = new(Math.Max(1, Environment.ProcessorCount / 2));

    private readonly HashSet<ulong> _abandoned = [];
    private readonly HashSet<ulong> _tooLargeForPrivateCopy = [];
    private Dictionary<ulong, long> _sizes = [];
    private ConcurrentDictionary<ulong, PrefixHash>? _prefixes;
    private bool _isBehind;

    /// <summary>The shortest time between two looks. A program that ends sooner is not worth following.</summary>
    internal static TimeSpan MinPause { get; } = TimeSpan.FromMilliseconds(100);

    /// <summary>What has been hashed of each output, by inode.</summary>
    internal ConcurrentDictionary<ulong, PrefixHash> HashedPrefixes => _prefixes ??= [];

    /// <summary>Removes a file's hashed prefix, which the caller disposes of; null if it has none.</summary>
    internal PrefixHash? TakePrefix(ulong inode) =>
        _prefixes is not null && _prefixes.TryRemove(inode, out PrefixHash? prefix) ? prefix : null;

    /// <summary>Disposes of the prefixes that were not taken.</summary>
    internal void DropPrefixes()
    {
        foreach (ulong inode in _prefixes?.Keys ?? [])
        {
            TakePrefix(inode)?.Dispose();
        }
    }

    /// <summary>Fills <see cref="HashedPrefixes"/> until it is canceled. The first look is at once.</summary>
    internal async Task FollowAsync(TimeProvider time, CancellationToken cancellationToken)
    {
        TimeSpan pause = MinPause;
        _isBehind = true;
        while (true)
        {
            // An exception at the end of each program would be costly.
            await Task.Delay(_isBehind ? TimeSpan.Zero : pause, time, cancellationToken)
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing | ConfigureAwaitOptions.ForceYielding);
            if (cancellationToken.IsCancellationRequested)
            {
                return;
            }

            pause = await AdvanceAsync(cancellationToken) ? MinPause : pause < s_maxPause ? 2 * pause : pause;
        }
    }

    /// <summary>Looks at the outputs once, and hashes more of those that grow.</summary>
    /// <returns>Whether a large one has appeared or grown.</returns>
    internal async Task<bool> AdvanceAsync(CancellationToken cancellationToken)
    {
        _isBehind = false;
        try
        {
            (string Path, FileStat Stat)[] large =
                [.. Find().Where(file => file.Stat.SizeBytes >= MinSizeBytes).DistinctBy(file => file.Stat.Inode)];
            Dictionary<ulong, long> before = _sizes;
            _sizes = large.ToDictionary(file => file.Stat.Inode, file => file.Stat.SizeBytes);
            foreach (ulong gone in before.Keys.Where(inode => _sizes.GetValueOrDefault(inode) < before[inode]))
            {
                _abandoned.Remove(gone);
                _tooLargeForPrivateCopy.Remove(gone);
                TakePrefix(gone)?.Dispose();
            }

            // The program has the first claim to the disk.
            if (_prefixes?.Values.Where(prefix => prefix.Copy is not null).ToList() is [_, ..] copied
                && !store.Shared.HasRoomFor(_sizes.Values.Sum()))
            {
                copied.ForEach(prefix => prefix.DropCopy());
            }

            // A file that has never grown is an input, or was allocated in advance and is still being filled.
            foreach ((string path, FileStat stat) in large.Where(file => !_abandoned.Contains(file.Stat.Inode)
                && (file.Stat.SizeBytes > before.GetValueOrDefault(file.Stat.Inode, long.MaxValue)
                    || HashedPrefixes.ContainsKey(file.Stat.Inode))))
            {
                await HashAsync(path, stat, cancellationToken);
            }

            return _sizes.Any(file => file.Value > before.GetValueOrDefault(file.Key));
        }
        catch (Exception changed) when (changed is IOException or UnauthorizedAccessException)
        {
            // The program has removed or replaced something during this look.
            return false;
        }
    }

    private async Task HashAsync(string path, FileStat stat, CancellationToken cancellationToken)
    {
        const int ChunkBytes = PrefixHash.ChunkSizeBytes;
        PrefixHash prefix = PrefixOf(path, stat);
        long chunks = (stat.SizeBytes - prefix.SizeBytes) / ChunkBytes;
        if (chunks <= 0 || FileCalls.RealPath(workspace.Root) is not { } root)
        {
            return;
        }

        await s_slots.WaitAsync(cancellationToken);
        byte[] chunk = ArrayPool<byte>.Shared.Rent(ChunkBytes);
        try
        {
            using SafeFileHandle file = LiveFile.Open(root + path[workspace.Root.Length..]);
            for (int i = 0; i < Math.Min(chunks, MaxChunksPerTurn) && !cancellationToken.IsCancellationRequested; i++)
            {
                if (!LiveFile.TryReadCached(file, chunk, ChunkBytes, prefix.SizeBytes))
                {
                    _abandoned.Add(stat.Inode);
                    return;
                }

                prefix.Append(chunk.AsSpan(0, ChunkBytes));
            }

            _isBehind |= chunks > MaxChunksPerTurn;
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(chunk);
            s_slots.Release();
        }
    }

    private PrefixHash PrefixOf(string path, FileStat stat)
    {
        if (stat.SizeBytes > store.CheapCopyBytes && _tooLargeForPrivateCopy.Add(stat.Inode) && !store.CopiesInputs
            && needsCopy(Path.GetRelativePath(workspace.OutputDir, path)) && store.Shared.HasRoomFor(stat.SizeBytes)
            && store.Shared.TryBeginEarly() is { } copy)
        {
            // The hash starts again, so that the copy holds exactly the bytes that were hashed.
            TakePrefix(stat.Inode)?.Dispose();
            HashedPrefixes[stat.Inode] = new PrefixHash(new ChunkGmac(), copy);
        }

        return HashedPrefixes.GetOrAdd(stat.Inode, _ => new PrefixHash(new ChunkGmac()));
    }

    private IEnumerable<(string Path, FileStat Stat)> Find()
    {
        OutputGlob[] globs = [.. workspace.Order.Spec.OutputPatterns.Select(pattern => new OutputGlob(pattern.Glob))];
        List<(string Path, bool IsOutput)> entries =
            [.. workspace.Outputs.Take(MaxEntries).Select(place => (place.WorkPath, true))];
        entries.AddRange(globs.Length > 0 ? [(workspace.OutputDir, false)] : []);
        for (int i = 0; i < entries.Count; i++)
        {
            (string path, bool isOutput) = entries[i];
            FileStat? stat = FileCalls.Stat(path, follow: false);
            if (stat is { IsFolder: true } && entries.Count < MaxEntries)
            {
                entries.AddRange(Directory.EnumerateFileSystemEntries(path).Take(MaxEntries - entries.Count)
                    .Select(entry => (entry, isOutput)));
            }
            else if (stat is { IsFile: true } file
                && (isOutput || globs.Any(glob => glob.Covers(Path.GetRelativePath(workspace.OutputDir, path)))))
            {
                yield return (path, file);
            }
        }
    }
}
