using Microsoft.Extensions.Logging;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging.Transfers;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1601, LogLevel.Warning, "Content {Digest} could not be fetched from {Holder}: {Reason}")]
    internal static partial void TransferFailed(ILogger logger, string digest, AgentId holder, string reason);

    [LoggerMessage(1603, LogLevel.Warning, "Content {Digest} could not be fetched from the pool: {Reason}")]
    internal static partial void PoolFailed(ILogger logger, string digest, string reason);

    [LoggerMessage(1605, LogLevel.Warning, "'{Place}' could not be transferred by {Mover}: {Reason}")]
    internal static partial void RemoteFailed(ILogger logger, string place, string mover, string reason);

    [LoggerMessage(1608, LogLevel.Debug, "This agent asks the swarm for {What}")]
    internal static partial void Asking(ILogger logger, DataRequest what);

    [LoggerMessage(1620, LogLevel.Information, "Waiting for {Holder}, which is still hashing {What}")]
    internal static partial void StillHashing(ILogger logger, AgentId holder, string what);
}
