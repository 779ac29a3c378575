using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Security.Identity;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(
        1700, LogLevel.Information, "created the swarm's secret: {Path}; copy it to the agents that will join")]
    internal static partial void SecretCreated(ILogger log, string path);

    [LoggerMessage(1714, LogLevel.Information, "this is {Who} of the swarm '{Title}', until {NotAfter:u}")]
    internal static partial void Identified(ILogger log, string who, string title, DateTimeOffset notAfter);

    [LoggerMessage(1715, LogLevel.Error, "the new certificate cannot be used, the old one stays: {Reason}")]
    internal static partial void CertificateUnusable(ILogger log, string reason);
}
