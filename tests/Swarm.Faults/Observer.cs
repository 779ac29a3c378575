using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Faults;

/// <summary>
/// Asks agents by the SDK, over their sockets, what is asked again and again: to start the command line each time takes
/// more of the processor than the swarm does, and blurs the times. What a person must find (I6) is asked as they would.
/// </summary>
/// <param name="home">Where the agents are.</param>
/// <param name="exhibits">Gets every story as far as it was told: who told it may be gone when the test fails.</param>
internal sealed class Observer(TestHome home, IDictionary<string, IReadOnlyList<string>> exhibits)
{
    /// <summary>An agent as it sees itself.</summary>
    internal Task<AgentStatus> StatusAsync(string agent) => AskAsync(agent, (client, ct) => client.StatusAsync(ct));

    /// <summary>The rings that an agent uses.</summary>
    internal Task<OverlayReport> RingsAsync(string agent) =>
        AskAsync(agent, (client, ct) => client.OverlayAsync(false, ct));

    /// <summary>Whom an agent lists.</summary>
    internal async Task<IReadOnlyList<AgentEntry>> AgentsAsync(string agent) =>
        (await AskAsync(agent, (client, ct) => client.AgentsAsync(false, ct))).Agents;

    /// <summary>Who is a member in the eyes of an agent; nobody while it does not answer.</summary>
    internal async Task<HashSet<string>> SeenByAsync(string agent)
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

    /// <summary>All changes of a campaign as an agent tells them, up to its end or to the one that is waited for.
    /// </summary>
    /// <exception cref="TimeoutException">That did not come in time.</exception>
    internal async Task<IReadOnlyList<CampaignEvent>> StoryAsync(
        string id, string agent, TimeSpan limit, Func<CampaignEvent, bool>? isLast = null)
    {
        // Over a bad link an agent may not have read of it yet.
        await Until.HoldsAsync(() => KnowsAsync(id, agent), limit, $"{agent} knows {id}");
        using SwarmClient client = ClientOf(agent);
        using CancellationTokenSource late = new(limit);
        List<CampaignEvent> story = [];
        try
        {
            await foreach (CampaignEvent change in client.WatchAsync(id, 0, late.Token))
            {
                story.Add(change);
                if (isLast?.Invoke(change) == true)
                {
                    break;
                }
            }

            return story;
        }
        catch (OperationCanceledException)
        {
            throw new TimeoutException(
                $"not within {limit.TotalSeconds} s: {id} comes to its end at {agent}; last: {story.LastOrDefault()}");
        }
        finally
        {
            exhibits[$"{id}.{agent}.story"] = [.. story.Select(change => $"{change.Time:HH:mm:ss.fff} {change}")];
        }
    }

    private async Task<bool> KnowsAsync(string id, string agent)
    {
        try
        {
            return (await AskAsync(agent, (client, ct) => client.ListCampaignsAsync(1000, ct)))
                .Any(one => one.Id == id);
        }
        catch (SwarmException)
        {
            return false;
        }
    }

    // A connection for each question: agents die and come back.
    private async Task<T> AskAsync<T>(string agent, Func<SwarmClient, CancellationToken, Task<T>> question)
    {
        using SwarmClient client = ClientOf(agent);
        using CancellationTokenSource late = new(TestHome.CommandLimit);
        return await question(client, late.Token);
    }

    private SwarmClient ClientOf(string agent) => SwarmClient.Connect(
        [AgentAddress.OfSocket(agent, home.SocketOf(agent)) with { UserFolder = home.File("data/swarm/user") }]);
}
