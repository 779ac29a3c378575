using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Control;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1400, LogLevel.Warning, "refused {Caller} at {Method}: {Reason}")]
    internal static partial void NotAllowed(ILogger log, string caller, string method, string reason);
}
