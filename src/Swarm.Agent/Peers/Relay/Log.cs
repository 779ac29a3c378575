using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Peers.Relay;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1311, LogLevel.Warning, "{Peer} at {Address} requested relaying but is not listed in 'relays'")]
    internal static partial void NotRelayed(ILogger log, AgentId peer, string address);

    [LoggerMessage(1312, LogLevel.Warning, "others cannot reach us through {Relay}, retrying: {Reason}")]
    internal static partial void RelayUnreachable(ILogger log, string relay, string reason);
}
