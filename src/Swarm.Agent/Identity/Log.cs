using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Identity;

/// <summary>Log messages about identity and trust; event ids start at 1700.</summary>
internal static partial class Log
{
    [LoggerMessage(1700, LogLevel.Information, "created the swarm's secret: {Path}; copy it to the agents that will join")]
    internal static partial void SecretMade(ILogger log, string path);

    [LoggerMessage(1702, LogLevel.Information, "created the agent's key: {Path}")]
    internal static partial void KeyMade(ILogger log, string path);

    [LoggerMessage(1710, LogLevel.Information, "enrolled {Who}: certificate {Serial}, valid until {NotAfter:u}")]
    internal static partial void Enrolled(ILogger log, string who, string serial, DateTimeOffset notAfter);

    [LoggerMessage(1711, LogLevel.Warning, "a trust list cannot be read: {Reason}")]
    internal static partial void TrustUnreadable(ILogger log, string reason);

    [LoggerMessage(1712, LogLevel.Warning, "trust list {Version} is not signed by the swarm's authority")]
    internal static partial void TrustForged(ILogger log, long version);

    [LoggerMessage(1713, LogLevel.Information, "trust list {Version} is active, with {Count} revocations")]
    internal static partial void TrustTaken(ILogger log, long version, int count);

    [LoggerMessage(1719, LogLevel.Warning, "trust list {Version} is active but could not be saved; retrying: {Reason}")]
    internal static partial void TrustNotKept(ILogger log, long version, string reason);

    [LoggerMessage(1714, LogLevel.Information, "this is {Who} of the swarm '{Title}', until {NotAfter:u}")]
    internal static partial void Identified(ILogger log, string who, string title, DateTimeOffset notAfter);

    [LoggerMessage(1715, LogLevel.Error, "the new certificate cannot be used, the old one stays: {Reason}")]
    internal static partial void CertificateUnusable(ILogger log, string reason);

    [LoggerMessage(1716, LogLevel.Warning, "rejected {Address} at {Method}: {Reason}")]
    internal static partial void CallerRefused(ILogger log, string address, string method, string reason);

    [LoggerMessage(1717, LogLevel.Information,
        "{Address} disconnected without making a request ({Caller}); if it is an agent, its log says why")]
    internal static partial void CallerLeft(ILogger log, string address, string caller);

    [LoggerMessage(1718, LogLevel.Information, "campaign {Campaign} is not run here, its owner could not be verified: {Reason}")]
    internal static partial void OwnerDoubted(ILogger log, string campaign, string reason);
}
