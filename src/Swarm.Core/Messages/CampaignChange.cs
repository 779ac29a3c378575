namespace Swarm.Core.Messages;

/// <summary>
/// One state change in a campaign. Changes are derived from the log, so all agents number them identically and a
/// watcher can resume at any agent.
/// </summary>
/// <param name="Campaign">The campaign.</param>
/// <param name="Number">Its position among the campaign's changes, from 1, without gaps.</param>
/// <param name="BrokerMicros">When the broker stored the entry that caused it, in microseconds since 1970.</param>
/// <param name="Activity">The activity's index, or -1 if the campaign itself was accepted, ended or reopened.</param>
/// <param name="State">The new state of the activity or campaign.</param>
/// <param name="Attempt">The attempt; 0 for the campaign.</param>
/// <param name="Agent">The assigned agent, or null.</param>
/// <param name="Code">The cause of a failure.</param>
/// <param name="Message">A one-line description; may be empty.</param>
/// <param name="Figures">The timings and resource usage of an attempt that ended.</param>
public sealed record CampaignChange(
    CampaignId Campaign,
    long Number,
    long BrokerMicros,
    int Activity,
    ActivityState State,
    Attempt Attempt,
    AgentId? Agent,
    ErrorCode Code,
    string Message,
    RunFigures? Figures)
{
    /// <summary>What the message says, as data.</summary>
    public StatusFacts Facts { get; init; } = StatusFacts.None;
}
