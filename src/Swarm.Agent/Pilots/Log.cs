using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Pilots;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1800, LogLevel.Information, "pilot {Pilot} was submitted: job {Job} of {System}")]
    internal static partial void PilotSent(ILogger log, AgentId pilot, string job, string system);

    [LoggerMessage(1801, LogLevel.Information, "pilot {Pilot} was recovered: job {Job}")]
    internal static partial void PilotFound(ILogger log, AgentId pilot, string job);

    [LoggerMessage(1802, LogLevel.Information, "pilot {Pilot} has ended")]
    internal static partial void PilotEnded(ILogger log, AgentId pilot);

    [LoggerMessage(1803, LogLevel.Warning, "pilot {Pilot} ended without joining the swarm; see {Words}")]
    internal static partial void PilotInVain(ILogger log, AgentId pilot, string words);

    [LoggerMessage(1804, LogLevel.Warning, "cannot submit a pilot: {Why}")]
    internal static partial void NoPilot(ILogger log, string why);

    [LoggerMessage(1805, LogLevel.Warning, "no agent took a replica of {Digest} ({Why}); it is recomputed if needed")]
    internal static partial void NotHandedOver(ILogger log, string digest, string why);

    [LoggerMessage(1806, LogLevel.Information, "{Count} blobs were replicated to other agents")]
    internal static partial void HandedOver(ILogger log, int count);
}
