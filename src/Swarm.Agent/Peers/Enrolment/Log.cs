using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Peers.Enrolment;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1305, LogLevel.Warning, "{Name} from {Address} was not enrolled: {Reason}")]
    internal static partial void EnrolmentRefused(ILogger log, string name, string address, string reason);
}
