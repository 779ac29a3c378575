using Swarm.Model;
using Swarm.Sdk;

namespace Swarm.Tests;

/// <summary>
/// Queries agents through the SDK's gRPC client. A <c>swarm</c> process for each poll would use more CPU time than the
/// agents do, so tests start the command only where its output is their subject.
/// </summary>
/// <param name="home">The agents' home.</param>
/// <param name="user">The user who asks, or null for the home's own.</param>
internal sealed class AgentQueries(TestHome home, string? user = null)
{
    /// <summary>Makes a request on a connection of its own, because agents are killed and restarted.</summary>
    internal async Task<T> QueryAsync<T>(string agent, Func<SwarmClient, CancellationToken, Task<T>> query)
    {
        using SwarmClient client = ClientOf(agent);
        using CancellationTokenSource late = new(TestHome.CommandTimeout);
        return await query(client, late.Token);
    }

    /// <summary>The members of an agent's view; empty if it does not respond.</summary>
    internal async Task<HashSet<string>> GetMembersAsync(string agent)
    {
        try
        {
            return
            [
                .. (await QueryAsync(agent, (client, ct) => client.AgentsAsync(false, ct))).Agents
                    .Where(entry => entry.State is "self" or "member").Select(entry => entry.Agent),
            ];
        }
        catch (SwarmException)
        {
            return [];
        }
    }

    /// <summary>
    /// Waits until an agent has applied a submission, and returns the campaign's id. Only the accepting agent is sure
    /// to have applied it.
    /// </summary>
    internal async Task<string> WaitUntilKnownAsync(string campaign, string agent, TimeSpan limit)
    {
        string? id = null;
        await Until.HoldsAsync(
            async () => (id = await FindAsync(campaign, agent)) is not null, limit, $"{agent} knows {campaign}");
        return id!;
    }

    /// <summary>Passes a campaign's changes to a reader, until the campaign ends or the reader returns false.</summary>
    /// <exception cref="TimeoutException">The timeout expired.</exception>
    internal async Task FollowAsync(string campaign, string agent, TimeSpan limit, Func<CampaignEvent, bool> read)
    {
        string id = await WaitUntilKnownAsync(campaign, agent, limit);
        using SwarmClient client = ClientOf(agent);
        using CancellationTokenSource late = new(limit);
        CampaignEvent? last = null;
        try
        {
            await foreach (CampaignEvent change in client.WatchAsync(id, 0, late.Token))
            {
                last = change;
                if (!read(change))
                {
                    return;
                }
            }
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException($"not within {limit.TotalSeconds} s: {id} ends at {agent}; last: {last}");
        }
    }

    private async Task<string?> FindAsync(string campaign, string agent)
    {
        try
        {
            return (await QueryAsync(agent, (client, ct) => client.ShowCampaignAsync(campaign, null, ct))).Summary.Id;
        }
        catch (SwarmException)
        {
            return null;
        }
    }

    private SwarmClient ClientOf(string agent)
    {
        string data = user is null ? home.File("data") : home.DataOf(user).Value!;
        return SwarmClient.Connect(
            [AgentAddress.OfSocket(agent, home.SocketOf(agent)) with { UserFolder = $"{data}/swarm/user" }]);
    }
}
