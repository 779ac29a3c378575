using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Security.Ca;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1710, LogLevel.Information, "enrolled {Who}: certificate {Serial}, valid until {NotAfter:u}")]
    internal static partial void Enrolled(ILogger log, string who, string serial, DateTimeOffset notAfter);
}
