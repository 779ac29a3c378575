using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Hosting;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1090, LogLevel.Information, "restarting: programs, batch jobs and workers go on")]
    internal static partial void Restarting(ILogger logger);

    [LoggerMessage(1091, LogLevel.Warning,
        "{Count} activities go on without this agent, which adopts them at its next start; to end them, cancel their "
        + "campaigns and start it, or start it and run 'swarm agent stop {Agent}'")]
    internal static partial void LeavingWork(ILogger logger, int count, string agent);

    [LoggerMessage(1097, LogLevel.Warning, "this host's address is now {Address}: {Consequence}")]
    internal static partial void AddressChanged(ILogger logger, System.Net.IPAddress address, string consequence);

    [LoggerMessage(EventId = 1001, Level = LogLevel.Information,
        Message = "agent {Agent} serves {Endpoint} and {Socket}")]
    internal static partial void Serving(ILogger logger, AgentId agent, string endpoint, string socket);

    [LoggerMessage(EventId = 1002, Level = LogLevel.Information, Message = "pool {Url}: {Durability}")]
    internal static partial void PoolFound(ILogger logger, string url, string durability);

    [LoggerMessage(EventId = 1004, Level = LogLevel.Information, Message = "stopping: {Reason}")]
    internal static partial void Stopping(ILogger logger, string reason);

    [LoggerMessage(EventId = 1006, Level = LogLevel.Information, Message = "inputs are recorded in {Path}")]
    internal static partial void Recording(ILogger logger, string path);

    [LoggerMessage(EventId = 1009, Level = LogLevel.Warning,
        Message = "the disk of {Folder} is slow: it took {Seconds:0.0} s to sync an empty file")]
    internal static partial void DiskSlow(ILogger logger, string folder, double seconds);
}
