using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Execution.Keeping;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1560, LogLevel.Warning, "New programs will not survive a restart, for lack of a keeper: {Reason}")]
    internal static partial void NoKeeper(ILogger logger, string reason);
}
