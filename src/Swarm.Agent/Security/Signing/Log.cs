using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Security.Signing;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1702, LogLevel.Information, "created the agent's key: {Path}")]
    internal static partial void KeyCreated(ILogger log, string path);
}
