using Microsoft.Extensions.Logging;

namespace Swarm.Agent;

/// <summary>Log messages of the agent's lifecycle.</summary>
internal static partial class Log
{
    [LoggerMessage(EventId = 1000, Level = LogLevel.Critical,
        Message = "an internal error ended the agent loop; the last inputs were:\n{Inputs}")]
    internal static partial void LoopEnded(ILogger logger, Exception bug, string inputs);

    [LoggerMessage(EventId = 1001, Level = LogLevel.Information,
        Message = "agent {Agent} serves {Endpoint} and {Socket}")]
    internal static partial void Serving(ILogger logger, AgentId agent, string endpoint, string socket);

    [LoggerMessage(EventId = 1002, Level = LogLevel.Information, Message = "pool {Url}: {Durability}")]
    internal static partial void PoolFound(ILogger logger, string url, string durability);

    [LoggerMessage(EventId = 1004, Level = LogLevel.Information, Message = "stopping: {Reason}")]
    internal static partial void Stopping(ILogger logger, string reason);

    [LoggerMessage(EventId = 1005, Level = LogLevel.Information,
        Message = "ready in view {Epoch} with {Members} members")]
    internal static partial void Ready(ILogger logger, long epoch, int members);

    [LoggerMessage(EventId = 1006, Level = LogLevel.Information, Message = "inputs are recorded in {Path}")]
    internal static partial void Recording(ILogger logger, string path);

    [LoggerMessage(EventId = 1007, Level = LogLevel.Warning,
        Message = "the recording in {Path} ends here: it reached its limit of {Limit} MiB")]
    internal static partial void RecordingFull(ILogger logger, string path, long limit);

    [LoggerMessage(EventId = 1008, Level = LogLevel.Warning, Message = "the recording in {Path} ends here: {Why}")]
    internal static partial void RecordingFailed(ILogger logger, string path, string why);

    [LoggerMessage(EventId = 1009, Level = LogLevel.Warning,
        Message = "the disk of {Folder} is slow: it took {Seconds:0.0} s to sync an empty file")]
    internal static partial void DiskSlow(ILogger logger, string folder, double seconds);
}
