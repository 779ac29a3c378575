using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Faults;

/// <summary>
/// Reads the agents' state through the SDK, because starting the command line each time would distort the timings.
/// Checks of what a user can see (I6) use the command line.
/// </summary>
/// <param name="agents">The client of the agents.</param>
/// <param name="artifacts">
/// Receives each history as it is read, because the agent may be gone when the test fails.
/// </param>
internal sealed class Observer(AgentQueries agents, IDictionary<string, IReadOnlyList<string>> artifacts)
{
    /// <summary>Returns an agent's status.</summary>
    internal Task<AgentStatus> StatusAsync(string agent) =>
        agents.QueryAsync(agent, (client, ct) => client.StatusAsync(ct));

    /// <summary>The rings that an agent uses.</summary>
    internal Task<OverlayReport> RingsAsync(string agent) =>
        agents.QueryAsync(agent, (client, ct) => client.OverlayAsync(false, ct));

    /// <summary>The agents that an agent lists.</summary>
    internal async Task<IReadOnlyList<AgentEntry>> AgentsAsync(string agent) =>
        (await agents.QueryAsync(agent, (client, ct) => client.AgentsAsync(false, ct))).Agents;

    /// <summary>Returns a campaign's changes from an agent, until its end or the awaited change.</summary>
    /// <exception cref="TimeoutException">The timeout expired.</exception>
    internal async Task<IReadOnlyList<CampaignEvent>> HistoryAsync(
        string id, string agent, TimeSpan limit, Func<CampaignEvent, bool>? isLast = null)
    {
        List<CampaignEvent> history = [];
        try
        {
            await agents.FollowAsync(id, agent, limit, change =>
            {
                history.Add(change);
                return isLast?.Invoke(change) != true;
            });
            return history;
        }
        finally
        {
            artifacts[$"{id}.{agent}.story"] = [.. history.Select(change => $"{change.Time:HH:mm:ss.fff} {change}")];
        }
    }
}
