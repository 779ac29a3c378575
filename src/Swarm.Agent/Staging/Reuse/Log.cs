using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Staging.Reuse;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1606, LogLevel.Information,
        "'{Activity}' of campaign {Campaign} already ran here: reusing its outputs")]
    internal static partial void Reused(ILogger logger, string activity, string campaign);
}
