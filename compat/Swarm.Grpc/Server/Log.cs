using Microsoft.Extensions.Logging;

namespace Swarm.Grpc.Server;

/// <summary>The server's log messages.</summary>
internal static partial class Log
{
    /// <summary>A method threw an unexpected exception. The client gets INTERNAL without details.</summary>
    [LoggerMessage(EventId = 3100, Level = LogLevel.Error, Message = "{Method} failed unexpectedly")]
    internal static partial void MethodFailed(ILogger logger, Exception exception, string method);
}
