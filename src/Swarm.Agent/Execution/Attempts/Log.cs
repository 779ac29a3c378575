using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Execution.Attempts;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1500, LogLevel.Information, "Run {Activity}.{Attempt} is canceled: {Reason}")]
    internal static partial void RunCanceled(ILogger logger, ActivityId activity, Attempt attempt, string reason);

    [LoggerMessage(1504, LogLevel.Information, "Adopting {Activity}.{Attempt} from an earlier process of this agent")]
    internal static partial void Adopting(ILogger logger, ActivityId activity, Attempt attempt);

    [LoggerMessage(1501, LogLevel.Error, "The outputs of {Activity}.{Attempt} are not published: {Reason}")]
    internal static partial void NotPublished(ILogger logger, ActivityId activity, Attempt attempt, string reason);

    [LoggerMessage(1502, LogLevel.Warning, "Killed {Count} programs left by a previous process of this agent")]
    internal static partial void LeftoversEnded(ILogger logger, int count);

    [LoggerMessage(
        1503,
        LogLevel.Information,
        "Canceling the obsolete external job of {Activity}.{Attempt}: {Outcome}")]
    internal static partial void JobAbandoned(ILogger logger, ActivityId activity, Attempt attempt, string outcome);
}
