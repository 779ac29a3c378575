using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>Sets modification times so that a file never looks older than one that was written before it.</summary>
/// <remarks>
/// A private copy can get any time. A hard link to stored content shares its time with the store, so it can change only
/// while no other workspace or published output links to it, and only by whole seconds if it needs a
/// <see cref="ContentSeal"/>. Otherwise the link is replaced by a copy. Small files yield to large ones.
/// </remarks>
internal sealed class WriteOrder(FileSharing sharing, VerifiedFiles verified)
{
    private const long StepNanos = 1000;
    private const ushort RegularFile = 0x8000;

    // Files up to this size are copied rather than moving a larger one.
    private const long SmallBytes = 1L << 20;

    // The largest files that are copied to enter their window, and to keep their order among the others.
    private const long MaxWindowCopyBytes = 16L << 20;
    private const long MaxOrderCopyBytes = 1L << 30;

    // A caller links first and reads the times under this lock. So it either is counted as a link by a caller that
    // would change a time, or sees the changed time.
    private readonly Lock _gate = new();

    private enum Ownership
    {
        Private,
        Exclusive,
        Shared,
    }

    /// <summary>Gives files their rank by modification time.</summary>
    internal static IReadOnlyList<OutputFile> Ranked(IReadOnlyList<(OutputFile File, long WrittenNanos)> files)
    {
        long[] times =
            [.. files.Where(one => !one.File.IsDirectory).Select(one => one.WrittenNanos).Distinct().Order()];
        return
        [
            .. files.Select(one => one.File.IsDirectory
                ? one.File : one.File with { WriteOrder = Array.BinarySearch(times, one.WrittenNanos) }),
        ];
    }

    /// <summary>Whether a file is large enough to be worth ordering in the store before it is linked.</summary>
    internal static bool IsLarge(long sizeBytes) => sizeBytes > SmallBytes;

    /// <summary>Whether known times need no change. It is much cheaper than ordering. Null is unknown.</summary>
    internal bool IsInOrder(IEnumerable<(int Level, int Group, int Rank, long? Nanos)> files, WriteWindow window)
    {
        Dictionary<(int Level, int Group, int Rank), long> ranks = [];
        foreach ((int level, int group, int rank, long? nanos) in files)
        {
            if (verified.IsCoarse || nanos is not { } time || time < window.NotBefore || time > window.NotAfter
                || (!ranks.TryAdd((level, group, rank), time) && ranks[(level, group, rank)] != time))
            {
                return false;
            }
        }

        // A rank follows the previous one of its group, and the first of a group follows all lower levels.
        (int Level, int Group) last = (int.MinValue, 0);
        (long below, long previous, long latest) = (long.MinValue, long.MinValue, long.MinValue);
        foreach ((int level, int group, int rank) in ranks.Keys.Order())
        {
            long time = ranks[(level, group, rank)];
            below = level == last.Level ? below : latest;
            if (time - StepNanos < (last == (level, group) ? previous : below))
            {
                return false;
            }

            (last, previous, latest) = ((level, group), time, Math.Max(latest, time));
        }

        return true;
    }

    /// <summary>Orders files that were linked or copied from the store.</summary>
    /// <returns>The files that remain hard links, by path, with the status that they had before.</returns>
    /// <exception cref="SwarmException">The disk is full.</exception>
    internal async ValueTask<Dictionary<string, FileStat>> ApplyAsync(
        IEnumerable<OrderedFile> files, WriteWindow window, CancellationToken cancellationToken)
    {
        Dictionary<string, FileStat> links = new(StringComparer.Ordinal);
        if (IsInOrder(files.Select(one => (one.Level, one.Group, one.Rank, one.PrivateCopy?.WrittenNanos)), window))
        {
            return links;
        }

        (Entry[] entries, List<(Entry Entry, long Nanos)> copies) =
            Order(files, window, isInStore: false, mayCopy: true);
        await FileBatch.ForAsync(
            copies.Count, (i, token) => CopyAsync(copies[i].Entry, copies[i].Nanos, token), cancellationToken);
        foreach (Entry link in entries.Where(entry => entry.Facts.Links > 1))
        {
            links[link.File.Path] = link.Facts;
        }

        copies.ForEach(copy => links.Remove(copy.Entry.File.Path));
        return links;
    }

    /// <summary>Orders files as far as that needs no copy, so that later links to them are in order already.</summary>
    /// <param name="files">The files.</param>
    /// <param name="window">Where their times should lie.</param>
    /// <param name="isInStore">Whether the paths are those of the store itself.</param>
    internal void Prepare(IEnumerable<OrderedFile> files, WriteWindow window, bool isInStore) =>
        Order(files, window, isInStore, mayCopy: false);

    private async ValueTask CopyAsync(Entry entry, long nanos, CancellationToken cancellationToken)
    {
        string path = entry.File.Path;
        ushort mode = ContentModes.Of(entry.Facts.IsExecutable, entry.Facts.Mode);
        using SmallFile? small = entry.File.IsVisible ? null : SmallFile.TryRead(path, entry.Facts.SizeBytes);
        if (small is not null)
        {
            File.Delete(path);
            SmallFile.Create(path, small.Content, mode, nanos);
            return;
        }

        string copy = DiskContentStore.TemporarySiblingOf(path);
        try
        {
            await sharing.CopyAsync(path, copy, cancellationToken);
            FileCalls.SetMode(copy, mode);
            FileCalls.TrySetWriteTime(copy, nanos);
            if (!entry.File.IsVisible)
            {
                // ext4 starts writing a file to disk when it is renamed over another.
                File.Delete(path);
            }

            File.Move(copy, path, overwrite: true);
        }
        catch
        {
            File.Delete(copy);
            throw;
        }
    }

    private (Entry[] Entries, List<(Entry Entry, long Nanos)> Copies) Order(
        IEnumerable<OrderedFile> files, WriteWindow window, bool isInStore, bool mayCopy)
    {
        if (verified.IsCoarse)
        {
            window = new WriteWindow(
                FileClock.Truncate(window.NotBefore),
                Math.Min(FileClock.Truncate(window.NotAfter), verified.LatestSafeNanos));
        }

        lock (_gate)
        {
            Entry[] entries = [.. files.Select(file => Read(file, isInStore)).OfType<Entry>()];
            Step[][][] levels =
            [
                .. entries.GroupBy(entry => entry.File.Level).OrderBy(level => level.Key)
                    .Select(level => level.GroupBy(entry => entry.File.Group).Select(StepsOf).ToArray()),
            ];
            long ceiling = Math.Max(SetFloors(levels), Math.Max(window.NotBefore, window.NotAfter));
            MarkOutliers(levels);
            Pass pass = new(verified, window.NotBefore, mayCopy);
            foreach (Step[][] level in levels.AsEnumerable().Reverse())
            {
                long above = ceiling;
                ceiling = level.Min(steps => steps.AsEnumerable().Reverse().Aggregate(above, pass.Settle));
            }

            return (entries, pass.Copies);
        }
    }

    // The ordering of a private copy depends only on its size and time.
    private Entry? Read(OrderedFile file, bool isInStore) => file.PrivateCopy is var (sizeBytes, nanos)
        ? new Entry(file, new FileStat(RegularFile, 1, 0, sizeBytes, nanos, 0), Ownership.Private)
        : Stat(file, isInStore);

    private Entry? Stat(OrderedFile file, bool isInStore) =>
        FileCalls.Stat(file.Path, follow: false) is not { IsFile: true } facts ? null : new Entry(
            file,
            facts,
            facts.Links == 1 && !isInStore ? Ownership.Private
            : facts.Links == (isInStore ? 1 : 2) && verified.IsIntact(facts, file.Digest) ? Ownership.Exclusive
            : Ownership.Shared);

    // Files of one rank get one time. Large links cannot share a time without a copy: of those, the larger counts as
    // the earlier, as data precedes its index.
    private static Step[] StepsOf(IEnumerable<Entry> group) =>
    [
        .. group.GroupBy(entry => entry.File.Rank).OrderBy(rank => rank.Key).SelectMany(rank =>
        {
            Entry[] all =
            [
                .. rank.OrderBy(entry => entry.Ownership == Ownership.Private)
                    .ThenByDescending(entry => Math.Max(entry.Facts.SizeBytes, SmallFile.MaxBytes))
                    .ThenBy(entry => entry.Ownership != Ownership.Shared)
                    .ThenByDescending(entry => entry.IsTiny ? entry.Facts.WrittenNanos : 0)
                    .ThenBy(entry => entry.File.Digest.Prefix),
            ];
            int last = Math.Max(0, all.Count(entry => entry.IsLargeLink) - 1);
            return all[..last].Select(entry => new Step([entry])).Append(new Step(all[last..]));
        }),
    ];

    // A large file whose time cannot change is a lower bound for all that follows it.
    private static long SetFloors(Step[][][] levels)
    {
        long highest = 0;
        foreach (Step[][] level in levels)
        {
            long below = highest;
            foreach (Step[] steps in level)
            {
                long floor = below;
                foreach (Step step in steps)
                {
                    step.Floor = floor;
                    floor = step.Entries[0] is { IsLargeLink: true, Ownership: Ownership.Shared } fixedTime
                        ? Math.Max(floor, fixedTime.Facts.WrittenNanos) : floor;
                }

                highest = Math.Max(highest, floor);
            }
        }

        return highest;
    }

    // Content that was stored long ago, such as an empty marker file, would push all earlier files before its time. One
    // copy of it is cheaper than a copy of each of them.
    private static void MarkOutliers(Step[][][] levels)
    {
        long latest = 0;
        foreach (Step[][] level in levels)
        {
            long below = latest;
            foreach (Step[] steps in level)
            {
                long before = below;
                foreach (Step step in steps)
                {
                    if (step.Entries[0] is { Ownership: Ownership.Shared, IsTiny: true, File.Level: > 0 } first)
                    {
                        step.IsOutlier = first.Facts.WrittenNanos <= before;
                        before = Math.Max(before, first.Facts.WrittenNanos);
                    }
                }

                latest = Math.Max(latest, before);
            }
        }
    }

    private sealed record Entry(OrderedFile File, FileStat Facts, Ownership Ownership)
    {
        internal bool IsTiny => VerifiedFiles.Covers(Facts);

        internal bool IsLargeLink => Ownership != Ownership.Private && IsLarge(Facts.SizeBytes);
    }

    /// <summary>Files that get one time: that of the first.</summary>
    private sealed record Step(Entry[] Entries)
    {
        internal long Floor { get; set; }

        internal bool IsOutlier { get; set; }
    }

    /// <summary>One walk from the latest file to the earliest.</summary>
    private sealed class Pass(VerifiedFiles verified, long notBefore, bool mayCopy)
    {
        internal List<(Entry Entry, long Nanos)> Copies { get; } = [];

        /// <summary>Gives a step its time, and returns the upper bound for the step before it.</summary>
        internal long Settle(long ceiling, Step step)
        {
            Entry first = step.Entries[0];
            long floor = Math.Min(ceiling, step.Floor);
            long wanted = Math.Min(ceiling, Math.Max(floor, first.File.Level > 0 ? notBefore : 0));
            long time = first.Facts.WrittenNanos;
            if (first.Ownership == Ownership.Exclusive && !first.IsTiny && (time > ceiling || time < wanted))
            {
                time = verified.SealBy(ceiling, first.File.Path, first.Facts, first.File.Digest);
            }

            bool isCheap = first.Ownership == Ownership.Private || first.Facts.SizeBytes <= MaxWindowCopyBytes;
            if ((step.IsOutlier || time > ceiling || time < (isCheap ? wanted : floor)) && TryMove(first, ceiling))
            {
                time = ceiling;
            }

            foreach (Entry other in step.Entries.Skip(1).Where(other => other.Facts.WrittenNanos != time))
            {
                TryMove(other, time);
            }

            // With whole seconds, files may share a time, as they do when a program writes them.
            return Math.Min(Math.Min(time, ceiling), Math.Max(time - (verified.IsCoarse ? 0 : StepNanos), wanted));
        }

        private bool TryMove(Entry entry, long nanos)
        {
            if (entry.Ownership == Ownership.Private)
            {
                return FileCalls.TrySetWriteTime(entry.File.Path, nanos);
            }

            if (entry is { Ownership: Ownership.Exclusive, IsTiny: true }
                && FileCalls.TrySetWriteTime(entry.File.Path, nanos))
            {
                if (nanos <= verified.LatestSafeNanos)
                {
                    verified.Add(entry.Facts with { WrittenNanos = nanos }, entry.File.Digest);
                }

                return true;
            }

            if (!mayCopy || entry.Facts.SizeBytes > MaxOrderCopyBytes)
            {
                return false;
            }

            Copies.Add((entry, nanos));
            return true;
        }
    }
}
