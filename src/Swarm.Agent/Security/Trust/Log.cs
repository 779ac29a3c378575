using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Security.Trust;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1711, LogLevel.Warning, "a trust list cannot be read: {Reason}")]
    internal static partial void TrustUnreadable(ILogger log, string reason);

    [LoggerMessage(1712, LogLevel.Warning, "trust list {Version} is not signed by the swarm's authority")]
    internal static partial void TrustForged(ILogger log, long version);

    [LoggerMessage(1713, LogLevel.Information, "trust list {Version} is active, with {Count} revocations")]
    internal static partial void TrustAdopted(ILogger log, long version, int count);

    [LoggerMessage(1719, LogLevel.Warning, "trust list {Version} is active but could not be saved; retrying: {Reason}")]
    internal static partial void TrustNotSaved(ILogger log, long version, string reason);
}
