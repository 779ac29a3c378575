using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Peers.Routing;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1320, LogLevel.Information, "{Target} is now reached {Path}")]
    internal static partial void PathChanged(ILogger log, string target, string path);
}
