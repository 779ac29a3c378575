using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Staging.Outputs;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1607, LogLevel.Information, "Deleted {Files} unneeded intermediate files of {Bytes} bytes")]
    internal static partial void IntermediatesRemoved(ILogger logger, int files, long bytes);
}
