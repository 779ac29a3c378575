using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Faults;

/// <summary>
/// Polls agents through the SDK, because starting the command line each time would use more CPU than the swarm and
/// distort the timings. Checks of what a user can see (I6) use the command line.
/// </summary>
/// <param name="home">The agents' home.</param>
/// <param name="artifacts">
/// Receives each history as it is read, because the agent may be gone when the test fails.
/// </param>
internal sealed class Observer(TestHome home, IDictionary<string, IReadOnlyList<string>> artifacts)
{
    /// <summary>Returns an agent's status.</summary>
    internal Task<AgentStatus> StatusAsync(string agent) => QueryAsync(agent, (client, ct) => client.StatusAsync(ct));

    /// <summary>The rings that an agent uses.</summary>
    internal Task<OverlayReport> RingsAsync(string agent) =>
        QueryAsync(agent, (client, ct) => client.OverlayAsync(false, ct));

    /// <summary>The agents that an agent lists.</summary>
    internal async Task<IReadOnlyList<AgentEntry>> AgentsAsync(string agent) =>
        (await QueryAsync(agent, (client, ct) => client.AgentsAsync(false, ct))).Agents;

    /// <summary>The members of an agent's view; empty if it does not respond.</summary>
    internal async Task<HashSet<string>> GetMembersAsync(string agent)
    {
        try
        {
            return [.. from one in await AgentsAsync(agent) where one.State is "self" or "member" select one.Agent];
        }
        catch (SwarmException)
        {
            return [];
        }
    }

    /// <summary>Returns a campaign's changes from an agent, until its end or the awaited change.</summary>
    /// <exception cref="TimeoutException">The timeout expired.</exception>
    internal async Task<IReadOnlyList<CampaignEvent>> HistoryAsync(
        string id, string agent, TimeSpan limit, Func<CampaignEvent, bool>? isLast = null)
    {
        // Over a bad link, an agent may not have applied the submission yet.
        await Until.HoldsAsync(() => KnowsAsync(id, agent), limit, $"{agent} knows {id}");
        using SwarmClient client = ClientOf(agent);
        using CancellationTokenSource late = new(limit);
        List<CampaignEvent> history = [];
        try
        {
            await foreach (CampaignEvent change in client.WatchAsync(id, 0, late.Token))
            {
                history.Add(change);
                if (isLast?.Invoke(change) == true)
                {
                    break;
                }
            }

            return history;
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException(
                $"not within {limit.TotalSeconds} s: {id} comes to its end at {agent}; last: "
                + $"{history.LastOrDefault()}");
        }
        finally
        {
            artifacts[$"{id}.{agent}.story"] = [.. history.Select(change => $"{change.Time:HH:mm:ss.fff} {change}")];
        }
    }

    private async Task<bool> KnowsAsync(string id, string agent)
    {
        try
        {
            return (await QueryAsync(agent, (client, ct) => client.ListCampaignsAsync(1000, ct)))
                .Any(one => one.Id == id);
        }
        catch (SwarmException)
        {
            return false;
        }
    }

    // One connection for each request, because agents are killed and restarted.
    private async Task<T> QueryAsync<T>(string agent, Func<SwarmClient, CancellationToken, Task<T>> query)
    {
        using SwarmClient client = ClientOf(agent);
        using CancellationTokenSource late = new(TestHome.CommandTimeout);
        return await query(client, late.Token);
    }

    private SwarmClient ClientOf(string agent) => SwarmClient.Connect(
        [AgentAddress.OfSocket(agent, home.SocketOf(agent)) with { UserFolder = home.File("data/swarm/user") }]);
}
