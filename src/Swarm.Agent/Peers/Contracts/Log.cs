using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1306, LogLevel.Warning, "refused {Address}: {Reason}")]
    internal static partial void HelloRefused(ILogger log, string address, string reason);
}
