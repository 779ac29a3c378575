using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Execution.Context;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1519, LogLevel.Warning, "{Activity}.{Attempt} may not survive a restart: {Problem}")]
    internal static partial void NotRecorded(ILogger logger, ActivityId activity, Attempt attempt, string problem);

    [LoggerMessage(1520, LogLevel.Warning, "{Activity}.{Attempt} starts without its checkpoint: {Problem}")]
    internal static partial void CheckpointNotRestored(
        ILogger logger, ActivityId activity, Attempt attempt, string problem);

    [LoggerMessage(1521, LogLevel.Warning, "The checkpoint of {Activity}.{Attempt} was not saved: {Problem}")]
    internal static partial void CheckpointNotSaved(
        ILogger logger, ActivityId activity, Attempt attempt, string problem);

    [LoggerMessage(1522, LogLevel.Warning, "The checkpoint of {Activity}.{Attempt} has no second copy: {Problem}")]
    internal static partial void CheckpointNotReplicated(
        ILogger logger, ActivityId activity, Attempt attempt, string problem);
}
