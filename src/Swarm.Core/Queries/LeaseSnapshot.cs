namespace Swarm.Core.Queries;

/// <summary>An open attempt whose agent is unreachable.</summary>
/// <param name="Activity">Its activity.</param>
/// <param name="Agent">The agent.</param>
/// <param name="UntilMicros">When it is given up, in broker time.</param>
public sealed record LeaseSnapshot(ActivityId Activity, AgentId Agent, long UntilMicros);
