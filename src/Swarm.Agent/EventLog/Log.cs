using Microsoft.Extensions.Logging;

namespace Swarm.Agent.EventLog;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1100, LogLevel.Information, "pool is open: {Stream} at {Url}, {Entries} entries")]
    internal static partial void Opened(ILogger log, string stream, string url, ulong entries);

    [LoggerMessage(1101, LogLevel.Warning, "entry {Sequence} ({Subject}) cannot be read and is skipped: {Reason}")]
    internal static partial void EntryMalformed(ILogger log, ulong sequence, string subject, string reason);

    [LoggerMessage(1103, LogLevel.Debug, "reading waits for the broker: {Reason}")]
    internal static partial void ReadingWaits(ILogger log, string reason);

    [LoggerMessage(
        1104, LogLevel.Warning, "{FreeMiB} MiB are free on the broker's disk: the log is rejecting new entries")]
    internal static partial void DiskNearlyFull(ILogger log, long freeMiB);

    [LoggerMessage(1105, LogLevel.Information, "the broker's disk has free space again: the log is accepting entries")]
    internal static partial void SpaceReturned(ILogger log);

    [LoggerMessage(1106, LogLevel.Warning, "the pool's limits could not be set: {Reason}")]
    internal static partial void LimitsNotSet(ILogger log, string reason);

    [LoggerMessage(1107, LogLevel.Warning,
        "pool.maxBytes {AskedBytes} is ignored and the limit stays at {PresentBytes}: the broker would drop old "
        + "entries")]
    internal static partial void LimitNotLowered(ILogger log, long askedBytes, long presentBytes);

    [LoggerMessage(1108, LogLevel.Warning,
        "the broker's clock is {AheadSeconds:0.0} s ahead of this host's: run a time service on both, such as chrony")]
    internal static partial void ClockSkewed(ILogger log, double aheadSeconds);

    [LoggerMessage(1109, LogLevel.Warning, "the broker is not acknowledging appends, retrying: {Reason}")]
    internal static partial void AppendsUnacknowledged(ILogger log, string reason);

    [LoggerMessage(1110, LogLevel.Information, "the broker is acknowledging appends again")]
    internal static partial void AppendsResumed(ILogger log);

    [LoggerMessage(1111, LogLevel.Warning,
        "packet loss to the broker, and nothing received for {Seconds:0.0} s: reconnecting")]
    internal static partial void Stalled(ILogger log, double seconds);

    [LoggerMessage(
        1112, LogLevel.Warning, "entries {First} to {Last} are missing from the log; continuing because {Reason}")]
    internal static partial void GapAccepted(ILogger log, ulong first, ulong last, string reason);
}
