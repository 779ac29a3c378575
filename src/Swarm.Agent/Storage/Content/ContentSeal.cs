using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Storage.Content;

/// <summary>
/// Detects modified blobs without hashing. The sub-second part of a file's modification time is derived from its digest
/// and length, so any write breaks this seal. It needs no separate record and survives restarts.
/// </summary>
/// <remarks>
/// The length is included because a power cut can leave a truncated file with the right name and time. A false match
/// has a probability of one in ten million. It does not stop deliberate tampering by the agent's own user. On a file
/// system with whole-second times, <see cref="VerifiedFiles"/> keeps a record instead.
/// </remarks>
internal static class ContentSeal
{
    private const string QuarantineTime = "yyyyMMddHHmmssfff";
    private const long TicksPerSecond = TimeSpan.TicksPerSecond;

    // An odd mixing constant, so that similar lengths give unrelated fractions.
    private const ulong Multiplier = 0x9E37_79B9_7F4A_7C15;

    /// <summary>Seals a file.</summary>
    internal static void Apply(string path, Digest digest)
    {
        FileInfo file = new(path);
        long wholeSeconds = file.LastWriteTimeUtc.Ticks / TicksPerSecond * TicksPerSecond;
        file.LastWriteTimeUtc = new DateTime(wholeSeconds + FractionOf(digest, file.Length), DateTimeKind.Utc);
    }

    /// <summary>The latest sealed time that is not after a moment, in nanoseconds since 1970.</summary>
    internal static long LatestTime(long nanos, Digest digest, long sizeBytes) =>
        nanos - ((nanos - (FractionOf(digest, sizeBytes) * TimeSpan.NanosecondsPerTick)) % 1_000_000_000);

    /// <summary>Whether a file's seal is intact.</summary>
    internal static bool IsIntact(FileStat facts, Digest digest) =>
        facts.IsFile && facts.WrittenNanos % 1_000_000_000 / 100 == FractionOf(digest, facts.SizeBytes);

    /// <summary>The name of a quarantined file: its digest and the time of detection.</summary>
    internal static string QuarantineName(Digest digest, DateTimeOffset found) =>
        $"{digest}.{found.UtcDateTime.ToString(QuarantineTime, CultureInfo.InvariantCulture)}";

    /// <summary>Parses a quarantine file name.</summary>
    internal static bool TryReadQuarantine(string name, out Digest digest, out DateTimeOffset found)
    {
        string[] parts = name.Split('.');
        found = default;
        return Digest.TryParse(parts[0], out digest)
            && parts.Length == 2
            && DateTimeOffset.TryParseExact(
                parts[1], QuarantineTime, CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal, out found);
    }

    // Never 0, which is what a file system without sub-second times reports.
    private static long FractionOf(Digest digest, long sizeBytes) =>
        (long)(unchecked(digest.Prefix + ((ulong)sizeBytes * Multiplier)) % (TicksPerSecond - 1)) + 1;
}
