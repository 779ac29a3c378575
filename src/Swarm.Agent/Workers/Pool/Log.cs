using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Workers.Pool;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(4000, LogLevel.Information, "worker {Worker} of group {Group} has connected with {Cores} cores")]
    internal static partial void Connected(ILogger log, string worker, string group, double cores);

    [LoggerMessage(4001, LogLevel.Information, "worker {Worker} has left: {Why}")]
    internal static partial void Left(ILogger log, string worker, string why);
}
