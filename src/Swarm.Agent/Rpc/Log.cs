using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Rpc;

/// <summary>Log messages of the gRPC hosting; event ids start at 3100.</summary>
internal static partial class Log
{
    [LoggerMessage(3100, LogLevel.Error, "{Method} failed unexpectedly")]
    internal static partial void MethodFailed(ILogger log, Exception exception, string method);
}
