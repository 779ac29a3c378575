using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Control.Receipts;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(
        1445, LogLevel.Warning, "the log lacks {Count} submissions that it had accepted; 'swarm pool lost' lists them")]
    internal static partial void SubmissionsLost(ILogger log, int count);

    [LoggerMessage(1446, LogLevel.Warning, "the receipts of submissions are saved again with the next one: {Reason}")]
    internal static partial void ReceiptsNotSaved(ILogger log, string reason);
}
