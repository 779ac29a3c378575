using Microsoft.Extensions.Logging;
using Swarm.Core.Fabric;

namespace Swarm.Agent.Fabric;

/// <summary>Log messages of the data plane.</summary>
internal static partial class Log
{
    [LoggerMessage(1600, LogLevel.Warning,
        "Content {Digest} was modified or is corrupt; it was moved to {Quarantine} and is no longer served")]
    internal static partial void ContentQuarantined(ILogger logger, string digest, string quarantine);

    [LoggerMessage(1601, LogLevel.Warning, "Content {Digest} could not be fetched from {Holder}: {Reason}")]
    internal static partial void TransferFailed(ILogger logger, string digest, AgentId holder, string reason);

    [LoggerMessage(1602, LogLevel.Information, "A peer asks for {Reference}, which is not offered: {Reason}")]
    internal static partial void NotOffered(ILogger logger, string reference, string reason);

    [LoggerMessage(1603, LogLevel.Warning, "Content {Digest} could not be fetched from the pool: {Reason}")]
    internal static partial void PoolFailed(ILogger logger, string digest, string reason);

    [LoggerMessage(1604, LogLevel.Information,
        "The content store was full: evicted {Files} files of {FreedBytes} bytes, {LeftBytes} bytes remain")]
    internal static partial void ContentRemoved(ILogger logger, int files, long freedBytes, long leftBytes);

    [LoggerMessage(1606, LogLevel.Information,
        "'{Activity}' of campaign {Campaign} already ran here: reusing its outputs")]
    internal static partial void Reused(ILogger logger, string activity, string campaign);

    [LoggerMessage(1607, LogLevel.Information, "Deleted {Files} unneeded intermediate files of {Bytes} bytes")]
    internal static partial void IntermediatesRemoved(ILogger logger, int files, long bytes);

    [LoggerMessage(1605, LogLevel.Warning, "'{Place}' could not be transferred by {Mover}: {Reason}")]
    internal static partial void RemoteFailed(ILogger logger, string place, string mover, string reason);

    [LoggerMessage(1608, LogLevel.Debug, "This agent asks the swarm for {What}")]
    internal static partial void Asking(ILogger logger, DataNeed what);

    [LoggerMessage(1609, LogLevel.Debug, "{Asker} asks for {What}")]
    internal static partial void Asked(ILogger logger, AgentId asker, DataNeed what);
}
