using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Remembers the status that small blobs had when their content was known, so that they need no
/// <see cref="ContentSeal"/>. A forgotten blob is hashed again, as all are after a restart.
/// </summary>
/// <remarks>
/// A seal dictates a file's time, so files that must look equally old could not be links to sealed blobs. Each would
/// be copied where it is published.
/// </remarks>
/// <param name="generationSize">It holds up to twice as many files, at about 25 bytes each.</param>
internal sealed class VerifiedFiles(int generationSize = 300_000)
{
    private const ulong Multiplier = 0x9E37_79B9_7F4A_7C15;

    private readonly Lock _gate = new();
    private HashSet<ulong> _recent = [];
    private HashSet<ulong> _older = [];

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
            return Covers(facts) && (_recent.Contains(key) || _older.Contains(key));
        }
    }

    private static ulong KeyOf(FileStat facts, Digest digest) =>
        unchecked(Mix(Mix(Mix(digest.Prefix, facts.Inode), (ulong)facts.SizeBytes), (ulong)facts.WrittenNanos));

    private static ulong Mix(ulong key, ulong value) => ulong.RotateLeft(unchecked((key ^ value) * Multiplier), 32);
}
