using Swarm.Core.Views;

namespace Swarm.Core.Policies;

/// <summary>The inputs of a policy that plans ahead.</summary>
/// <param name="Agents">The agents, sorted by name.</param>
/// <param name="DataBytes">
/// The bytes that one activity reads from another, given the graph, the producer and the reader.
/// </param>
/// <param name="BytesPerSecond">The transfer rate from one agent to another.</param>
internal sealed record PlanningInputs(
    Func<IReadOnlyList<Member>> Agents,
    Func<CampaignGraph, int, int, long> DataBytes,
    Func<AgentId, AgentId, long> BytesPerSecond);
