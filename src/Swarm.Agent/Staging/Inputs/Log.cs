using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Staging.Inputs;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [Obsolete("No program can open a kept result for writing. The number is released, so it stays reserved.")]
    [LoggerMessage(1610, LogLevel.Warning,
        "A program opens the stored content {Digest} for writing, and no copy could be made first: {Reason}")]
    internal static partial void NotCopiedOnWrite(ILogger logger, string digest, string reason);
}
