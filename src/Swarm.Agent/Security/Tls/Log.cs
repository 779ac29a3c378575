using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Security.Tls;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1716, LogLevel.Warning, "rejected {Address} at {Method}: {Reason}")]
    internal static partial void CallerRefused(ILogger log, string address, string method, string reason);

    [LoggerMessage(1717, LogLevel.Information,
        "{Address} disconnected without making a request ({Caller}); if it is an agent, its log says why")]
    internal static partial void CallerLeft(ILogger log, string address, string caller);
}
