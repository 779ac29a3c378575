using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Workers.Allocations;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(4010, LogLevel.Information, "allocation {Name} of worker group {Group} was submitted: {Job}")]
    internal static partial void Submitted(ILogger log, string name, string group, string job);

    [LoggerMessage(4011, LogLevel.Information, "allocation {Name} of worker group {Group} has ended")]
    internal static partial void Ended(ILogger log, string name, string group);

    [LoggerMessage(4012, LogLevel.Warning, "worker group {Group}: {Problem}")]
    internal static partial void Failed(ILogger log, string group, string problem);
}
