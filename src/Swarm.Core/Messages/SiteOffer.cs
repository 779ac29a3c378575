using Swarm.Core.Views;

namespace Swarm.Core.Messages;

/// <summary>The summary of capabilities that a site gives one linked site.</summary>
/// <param name="Agents">The agents that allow some user of that site, with only the rules that concern it.</param>
/// <param name="QuotaMilliCores">The cores that its unfinished activities may request.</param>
/// <param name="Addresses">Where it can connect; empty if the offering site is the one that connects.</param>
public sealed record SiteOffer(
    IReadOnlyList<(AgentId Agent, Capabilities Capabilities)> Agents,
    int QuotaMilliCores,
    IReadOnlyList<string> Addresses)
{
    /// <summary>The most agents in a summary.</summary>
    public const int MaxAgents = 256;

    /// <summary>The offer of a site that has not been heard.</summary>
    public static SiteOffer None { get; } = new([], 0, []);
}
