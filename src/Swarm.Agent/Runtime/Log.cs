using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Runtime;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1050, LogLevel.Warning, "the broker refused an entry ({Kind}): {Reason}")]
    internal static partial void EntryRefused(ILogger log, string kind, string reason);
}
