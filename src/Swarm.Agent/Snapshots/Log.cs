using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Snapshots;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(3300, LogLevel.Information, "the snapshot at entry {Sequence} is stable ({Digest})")]
    internal static partial void SnapshotStable(ILogger log, ulong sequence, string digest);

    [LoggerMessage(3301, LogLevel.Information, "starting from the snapshot at entry {Sequence}")]
    internal static partial void SnapshotLoaded(ILogger log, ulong sequence);

    [LoggerMessage(3302, LogLevel.Warning, "the snapshot at entry {Sequence} is refused: {Reason}")]
    internal static partial void SnapshotRefused(ILogger log, ulong sequence, string reason);

    [LoggerMessage(3303, LogLevel.Warning, "the signature of {Signer} on snapshot {Sequence} is ignored: {Reason}")]
    internal static partial void SignatureIgnored(ILogger log, AgentId signer, ulong sequence, string reason);

    [LoggerMessage(
        3304, LogLevel.Error,
        "{Signer} has another state at entry {Sequence} than this agent: one of the two is faulty. Restart both, and "
        + "report it if this recurs")]
    internal static partial void StateDiffers(ILogger log, AgentId signer, ulong sequence);

    [LoggerMessage(3305, LogLevel.Warning, "the snapshot at entry {Sequence} cannot be stored yet: {Reason}")]
    internal static partial void SnapshotNotStored(ILogger log, ulong sequence, string reason);

    [LoggerMessage(3306, LogLevel.Information, "trimmed the log below entry {Sequence}")]
    internal static partial void LogTrimmed(ILogger log, ulong sequence);

    [LoggerMessage(3307, LogLevel.Warning, "the log is not trimmed: {Reason}")]
    internal static partial void LogNotTrimmed(ILogger log, string reason);

    [LoggerMessage(3308, LogLevel.Warning, "the list of snapshots in {Path} is not usable: {Reason}")]
    internal static partial void RecordUnusable(ILogger log, string path, string reason);

    [LoggerMessage(
        3309, LogLevel.Warning, "{Path} cannot be written, so the headers of old campaigns stay in memory: {Reason}")]
    internal static partial void CatalogNotCached(ILogger log, string path, string reason);
}
