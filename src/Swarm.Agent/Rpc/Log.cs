using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Rpc;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(3100, LogLevel.Error, "{Method} failed unexpectedly")]
    internal static partial void MethodFailed(ILogger log, Exception exception, string method);
}
