using Swarm.Analysis.Client;
using Swarm.Analysis.Traces;
using Swarm.Sdk;
using Swarm.Sdk.Views;

namespace Swarm.Dashboard.Pages;

/// <summary>The swarm as the connected agent sees it.</summary>
public sealed record SwarmModel(AgentStatus Status, AgentRoster Roster, OverlayReport Overlay, SwarmHistory History)
{
    public IReadOnlyList<AgentEntry> Members { get; } =
        [.. Roster.Agents.Where(agent => agent.State is "self" or "member" or "suspected")];

    internal static async Task<SwarmModel> ReadAsync(SwarmClient client, CancellationToken cancellationToken) => new(
        await client.StatusAsync(cancellationToken),
        await client.AgentsAsync(all: false, cancellationToken),
        await client.OverlayAsync(isDrawn: false, cancellationToken),
        await client.ReadSwarmHistoryAsync(cancellationToken));
}
