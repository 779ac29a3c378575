namespace Swarm.Sdk.Views;

/// <summary>The swarm's membership as seen by one agent.</summary>
/// <param name="Epoch">The view's epoch.</param>
/// <param name="Agents">The agents.</param>
public sealed record AgentRoster(long Epoch, IReadOnlyList<AgentEntry> Agents);
