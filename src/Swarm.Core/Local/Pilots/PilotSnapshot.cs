namespace Swarm.Core.Local.Pilots;

/// <summary>The state of a pilot job that has not ended.</summary>
/// <param name="Agent">Its name.</param>
/// <param name="IsPermanent">Whether it stays when idle, as one of the minimum number.</param>
/// <param name="Stage">Its stage.</param>
public sealed record PilotSnapshot(AgentId Agent, bool IsPermanent, PilotStage Stage);
