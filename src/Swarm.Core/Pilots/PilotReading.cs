namespace Swarm.Core.Pilots;

/// <summary>The state of a live pilot, which is an agent in a batch job.</summary>
/// <param name="Agent">Its name.</param>
/// <param name="Stays">Whether it stays when idle, as one of the minimum number.</param>
/// <param name="Stage">Its stage.</param>
public sealed record PilotReading(AgentId Agent, bool Stays, PilotStage Stage);
