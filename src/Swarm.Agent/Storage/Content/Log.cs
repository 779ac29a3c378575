using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Storage.Content;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1600, LogLevel.Warning,
        "Content {Digest} was modified or is corrupt; it was moved to {Quarantine} and is no longer served")]
    internal static partial void ContentQuarantined(ILogger logger, string digest, string quarantine);

    [LoggerMessage(1604, LogLevel.Information,
        "The content store was full: evicted {Files} files of {FreedBytes} bytes, {LeftBytes} bytes remain")]
    internal static partial void ContentRemoved(ILogger logger, int files, long freedBytes, long leftBytes);
}
