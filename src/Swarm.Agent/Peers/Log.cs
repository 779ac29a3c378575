using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Peers;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1300, LogLevel.Information, "link to {Peer} at {Endpoint} is open")]
    internal static partial void LinkOpened(ILogger log, AgentId peer, string endpoint);

    [LoggerMessage(EventId = 1301, Message = "link to {Peer} at {Endpoint} broke: {Reason}")]
    internal static partial void LinkBroken(ILogger log, LogLevel level, AgentId peer, string endpoint, string reason);

    [LoggerMessage(1302, LogLevel.Warning, "link to {Peer} at {Endpoint} cannot be opened, retrying: {Reason}")]
    internal static partial void LinkRefused(ILogger log, AgentId peer, string endpoint, string reason);

    [LoggerMessage(1304, LogLevel.Warning, "a message of {SizeBytes} bytes to {Peer} is too large for a link; dropped")]
    internal static partial void MessageTooLarge(ILogger log, AgentId peer, int sizeBytes);

    [LoggerMessage(1309, LogLevel.Information, "the certificate was renewed by {Host}")]
    internal static partial void Renewed(ILogger log, string host);

    [LoggerMessage(
        1310, LogLevel.Warning, "the certificate expires at {NotAfter:u} and could not be renewed: {Reason}")]
    internal static partial void NotRenewed(ILogger log, DateTimeOffset notAfter, string reason);

    [LoggerMessage(1321, LogLevel.Warning, "no member answers, retrying; this host must reach one of {Seeds}")]
    internal static partial void SeedsSilent(ILogger log, string seeds);

    [LoggerMessage(1340, LogLevel.Warning, "waiting for an operator: {Reason}")]
    internal static partial void AwaitsReadmission(ILogger log, string reason);
}
