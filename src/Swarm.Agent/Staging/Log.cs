using Microsoft.Extensions.Logging;
using Swarm.Core.Messages;

namespace Swarm.Agent.Staging;

/// <summary>The log messages of this folder.</summary>
internal static partial class Log
{
    [LoggerMessage(1602, LogLevel.Information, "A peer asks for {Reference}, which is not offered: {Reason}")]
    internal static partial void NotOffered(ILogger logger, string reference, string reason);

    [LoggerMessage(1609, LogLevel.Debug, "{Asker} asks for {What}")]
    internal static partial void Asked(ILogger logger, AgentId asker, DataRequest what);

    [LoggerMessage(1630, LogLevel.Warning, "trigger {Trigger}: campaign {Campaign} {What}")]
    internal static partial void Overwrote(ILogger logger, string trigger, CampaignId campaign, string what);
}
