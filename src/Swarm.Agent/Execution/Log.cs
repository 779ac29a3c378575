using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Execution;

/// <summary>What running activities says to people.</summary>
internal static partial class Log
{
    [LoggerMessage(1500, LogLevel.Information, "Run {Activity}.{Attempt} is ended: {Reason}")]
    internal static partial void RunCanceled(ILogger logger, ActivityId activity, Attempt attempt, string reason);

    [LoggerMessage(1501, LogLevel.Error, "The outputs of {Activity}.{Attempt} are not published: {Reason}")]
    internal static partial void NotPublished(ILogger logger, ActivityId activity, Attempt attempt, string reason);

    [LoggerMessage(1520, LogLevel.Warning, "{Activity}.{Attempt} starts without its checkpoint: {Problem}")]
    internal static partial void CheckpointNotRestored(
        ILogger logger, ActivityId activity, Attempt attempt, string problem);

    [LoggerMessage(1521, LogLevel.Warning, "The checkpoint of {Activity}.{Attempt} was not saved: {Problem}")]
    internal static partial void CheckpointNotSaved(
        ILogger logger, ActivityId activity, Attempt attempt, string problem);

    [LoggerMessage(1522, LogLevel.Warning, "The checkpoint of {Activity}.{Attempt} has no second copy: {Problem}")]
    internal static partial void CheckpointNotReplicated(
        ILogger logger, ActivityId activity, Attempt attempt, string problem);

    [LoggerMessage(1502, LogLevel.Warning, "{Count} programs that an earlier process of this agent left were ended")]
    internal static partial void LeftoversEnded(ILogger logger, int count);

    [LoggerMessage(
        1503,
        LogLevel.Information,
        "What an earlier process of this agent began for {Activity}.{Attempt} is of no use and is ended: {Outcome}")]
    internal static partial void JobAbandoned(ILogger logger, ActivityId activity, Attempt attempt, string outcome);
}
