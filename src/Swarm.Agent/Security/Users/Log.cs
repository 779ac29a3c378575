using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Security.Users;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(
        1718, LogLevel.Information, "campaign {Campaign} is not run here, its owner could not be verified: {Reason}")]
    internal static partial void OwnerUnverified(ILogger log, string campaign, string reason);
}
