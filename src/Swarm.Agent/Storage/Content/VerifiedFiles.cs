using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Remembers the status that files had when their content was known, for those that have no <see cref="ContentSeal"/>:
/// small ones, and all on a file system with whole-second times. A forgotten blob is hashed again.
/// </summary>
/// <remarks>
/// A seal dictates a file's time, so files that must look equally old could not be links to sealed blobs. Each would
/// be copied where it is published.
/// </remarks>
/// <param name="generationSize">It holds up to twice as many files, at about 25 bytes each.</param>
internal sealed class VerifiedFiles(int generationSize = VerifiedFiles.DefaultGenerationSize)
{
    private const int DefaultGenerationSize = 300_000;
    private const ulong Multiplier = 0x9E37_79B9_7F4A_7C15;

    private readonly Lock _gate = new();
    private HashSet<ulong> _recent = [];
    private HashSet<ulong> _older = [];
    private (VerifiedJournal Journal, TimeProvider Time)? _coarse;

    /// <summary>Whether the store's file system keeps only whole seconds.</summary>
    internal bool IsCoarse => _coarse is not null;

    /// <summary>The smallest change of a time that shows.</summary>
    internal long ResolutionNanos => IsCoarse ? FileClock.SecondNanos : TimeSpan.NanosecondsPerTick;

    /// <summary>The latest time that the agent can give a file, and no later write can.</summary>
    internal long LatestSafeNanos => _coarse is { Time: var time }
        ? FileClock.Truncate(WriteWindow.Now(time)) - (2 * FileClock.SecondNanos) : long.MaxValue;

    /// <summary>Creates the record for a store, whose folder exists.</summary>
    internal static VerifiedFiles Of(AgentFolders folders, TimeProvider time)
    {
        VerifiedJournal journal = new(Path.Combine(folders.Own, "verified"));
        return FileClock.IsCoarse(folders.Content)
            ? new() { _coarse = (journal, time), _older = [.. journal.Load(DefaultGenerationSize)] } : new();
    }

    /// <summary>Whether a file is small enough to go without a seal.</summary>
    internal static bool Covers(FileStat facts) => facts is { IsFile: true, SizeBytes: <= SmallFile.MaxBytes };

    /// <summary>Records a file's content. Its modification time must be one that no later write can give it.</summary>
    internal void Add(FileStat facts, Digest digest)
    {
        lock (_gate)
        {
            if (_recent.Count >= generationSize)
            {
                (_older, _recent) = (_recent, []);
            }

            _recent.Add(KeyOf(facts, digest));
        }

        if (!Covers(facts))
        {
            _coarse?.Journal.Append(KeyOf(facts, digest));
        }
    }

    /// <summary>Gives a verified file a time, near its own, by which <see cref="IsIntact"/> knows it.</summary>
    internal void Seal(string path, Digest digest)
    {
        if (!IsCoarse)
        {
            ContentSeal.Apply(path, digest);
        }
        else if (FileCalls.Stat(path, follow: false) is { } facts)
        {
            SealBy(facts.WrittenNanos, path, facts, digest);
        }
    }

    /// <summary>The same with the latest such time that is not after a moment.</summary>
    /// <returns>The time that it has now.</returns>
    internal long SealBy(long nanos, string path, FileStat facts, Digest digest)
    {
        nanos = IsCoarse
            ? Math.Min(FileClock.Truncate(nanos), LatestSafeNanos)
            : ContentSeal.LatestTime(nanos, digest, facts.SizeBytes);
        if (IsCoarse)
        {
            Add(facts with { WrittenNanos = nanos }, digest);
        }

        return FileCalls.TrySetWriteTime(path, nanos) ? nanos : facts.WrittenNanos;
    }

    /// <summary>Whether a file is known to have some content, by its seal or by a record.</summary>
    internal bool IsIntact(FileStat facts, Digest digest)
    {
        if (ContentSeal.IsIntact(facts, digest))
        {
            return true;
        }

        ulong key = KeyOf(facts, digest);
        lock (_gate)
        {
            return facts.IsFile && (_recent.Contains(key) || _older.Contains(key));
        }
    }

    private static ulong KeyOf(FileStat facts, Digest digest) =>
        unchecked(Mix(Mix(Mix(digest.Prefix, facts.Inode), (ulong)facts.SizeBytes), (ulong)facts.WrittenNanos));

    private static ulong Mix(ulong key, ulong value) => ulong.RotateLeft(unchecked((key ^ value) * Multiplier), 32);
}
