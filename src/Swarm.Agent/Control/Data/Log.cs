using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Control.Data;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1440, LogLevel.Information, "campaign {Campaign} was deleted")]
    internal static partial void CampaignDeleted(ILogger log, CampaignId campaign);

    [LoggerMessage(
        1441, LogLevel.Warning,
        "the content of a deleted campaign is not listed, so only an operator's 'swarm data gc' removes it: {Reason}")]
    internal static partial void DeletionIncomplete(ILogger log, string reason);
}
