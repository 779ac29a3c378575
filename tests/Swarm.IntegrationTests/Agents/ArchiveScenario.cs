using Swarm.Agent.Snapshots;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;

namespace Swarm.IntegrationTests.Agents;

/// <summary>What the tests of snapshots and of the archive share.</summary>
internal static class ArchiveScenario
{
    internal const int SnapshotLoaded = 3301;
    internal const int SnapshotRefused = 3302;
    internal const int StateDiffers = 3304;

    internal static TimeSpan Limit { get; } = TimeSpan.FromSeconds(60);

    /// <summary>A shell activity on alpha with one output, <c>out</c>.</summary>
    internal static ActivitySpec Step(string name, string script) =>
        Orders.Sh(name, script, "out") with { Placement = new("alpha") };

    internal static CampaignGraph Graph(string id, params ActivitySpec[] steps) =>
        CampaignGraph.Create(CampaignId.Parse(id), $"name of {id}", steps, []);

    /// <summary>
    /// Takes a snapshot, waits until every agent knows that it is stable, and returns its position.
    /// </summary>
    internal static async Task<ulong> SnapshotAsync(this LiveSwarm swarm)
    {
        ulong sequence = (ulong)(await swarm.Agents.First().Client.TakeCheckpointAsync(new())).Sequence;
        await Until.HoldsAsync(
            () => swarm.Agents.All(agent => agent.Get<StableSnapshots>().Newest.Contains(sequence)),
            Limit,
            $"checkpoint {sequence} is stable everywhere");
        Xunit.Assert.All(swarm.Agents, agent => Xunit.Assert.Empty(agent.Logged(StateDiffers)));
        return sequence;
    }

    internal static string[] Logged(this LiveAgent agent, int eventId) =>
        [.. agent.Log.Entries.Where(entry => entry.EventId == eventId).Select(entry => entry.Message)];

    internal static Task<string[]> InMemoryAsync(this LiveAgent agent) =>
        agent.QueryAsync(core => core.Queries.Campaigns.Select(id => id.Text).Order().ToArray());

    internal static async Task<ActivityState> StateOfAsync(this LiveAgent agent, string campaign) =>
        Protocol.ModelCodec.Decode(
            (await agent.ShowAsync(new Protocol.V1.ShowCampaignRequest { Campaign = campaign })).Summary.State);
}
