namespace Swarm.Agent.Pilots;

/// <summary>The parameters for starting a pilot.</summary>
/// <param name="Agent">Its name.</param>
/// <param name="TokenFile">The file with its enrolment token.</param>
/// <param name="Scratch">The folder in which it creates its own; null for the node's default.</param>
/// <param name="Settings">
/// Its settings by key, such as <c>Shift:Idle</c>, in addition to those that it shares with the launching agent.
/// </param>
public sealed record PilotStart(
    AgentId Agent, string TokenFile, string? Scratch, IReadOnlyList<KeyValuePair<string, string>> Settings);
