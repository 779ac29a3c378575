using Microsoft.Extensions.Logging;

namespace Swarm.Agent.Copies;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(3900, LogLevel.Warning, "results of campaign {Campaign} have too few copies: {Why}")]
    internal static partial void TooFewCopies(ILogger log, CampaignId campaign, string why);

    [LoggerMessage(3901, LogLevel.Warning, "the copies of results were not checked, and will be again: {Why}")]
    internal static partial void NotChecked(ILogger log, string why);

    [LoggerMessage(3902, LogLevel.Warning, "no agent took a replica of {Digest}: {Why}")]
    internal static partial void NotHandedOver(ILogger log, string digest, string why);

    [LoggerMessage(3903, LogLevel.Information, "{Count} blobs were replicated to other agents")]
    internal static partial void HandedOver(ILogger log, int count);
}
