using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>The swarm as the connected agent sees it.</summary>
/// <param name="Usage">The hosts of the agents that answered, by agent.</param>
public sealed record SwarmModel(
    AgentStatus Status, AgentRoster Roster, OverlayReport Overlay, SwarmHistory History,
    IReadOnlyDictionary<string, HostUsage> Usage, IReadOnlyList<HealthRow> Health, Fetched<TriggerRow[]> Triggers)
{
    public IReadOnlyList<AgentEntry> Members { get; } =
        [.. Roster.Agents.Where(agent => agent.State is "self" or "member" or "suspected")];

    internal IReadOnlyList<HealthReport.WorkerGroup> Workers { get; init; } = [];

    internal NetworkReport Network { get; init; } = NetworkReport.Empty;

    internal static async Task<SwarmModel> ReadAsync(
        SwarmClient client, TimeProvider time, CancellationToken cancellationToken) => new(
        await client.StatusAsync(cancellationToken),
        await ReadRosterAsync(client, cancellationToken),
        await client.OverlayAsync(isDrawn: false, cancellationToken),
        await client.ReadSwarmHistoryAsync(cancellationToken),
        await HostUsage.ReadAsync(client, cancellationToken),
        await HealthRow.ReadAsync(client, cancellationToken),
        await TriggerRow.ReadAsync(client, time, cancellationToken))
        {
            Workers = (await client.Health.RecentAsync(cancellationToken))?.Workers ?? [],
            Network = await client.Health.RecentPathsAsync(cancellationToken),
        };

    /// <summary>The cores for an agent's programs: its workers', and its own unless it runs none.</summary>
    internal double CoresOf(AgentEntry agent) =>
        (Workers.Any(group => group.Agent == agent.Agent && group.IsWorkersOnly) ? 0 : agent.Offered.Cores)
        + Workers.Where(group => group.Agent == agent.Agent).Sum(group => group.Cores);

    private static async Task<AgentRoster> ReadRosterAsync(SwarmClient client, CancellationToken cancellationToken)
    {
        AgentRoster roster = await client.AgentsAsync(all: true, cancellationToken);
        return roster with { Agents = [.. roster.Agents.Where(agent => IsShown(agent.State, agent.Silent))] };
    }

    // A lost agent needs attention for longer than the ten minutes for which an agent lists those that have gone.
    internal static bool IsShown(string state, TimeSpan silent) => state switch
    {
        "lost" => silent <= TimeSpan.FromDays(1),
        "left" or "evicted" or "joining" => silent <= TimeSpan.FromMinutes(10),
        _ => true,
    };
}
