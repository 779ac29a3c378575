namespace Swarm.Agent.Pilots;

/// <summary>A pilot's status, for display.</summary>
/// <param name="Agent">Its name.</param>
/// <param name="Job">Its job id; empty if it has none.</param>
/// <param name="State">Its stage, in lower case.</param>
/// <param name="Note">The batch system's explanation; may be empty.</param>
internal sealed record PilotStatus(AgentId Agent, string Job, string State, string Note);
