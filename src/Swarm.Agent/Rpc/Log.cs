using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Rpc;

/// <summary>What this folder logs, with event ids from 3100 on.</summary>
internal static partial class Log
{
    [LoggerMessage(3100, LogLevel.Error, "{Method} failed unexpectedly")]
    internal static partial void MethodFailed(ILogger log, Exception exception, string method);
}
