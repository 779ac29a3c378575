using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Lab;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1900, LogLevel.Warning, "Network emulation places this agent {Place}: do not use it in production")]
    internal static partial void EmulationEnabled(ILogger logger, string place);

    [LoggerMessage(1901, LogLevel.Warning, "The emulated loss rules were not reloaded: {Reason}")]
    internal static partial void LossesNotReloaded(ILogger logger, string reason);
}
