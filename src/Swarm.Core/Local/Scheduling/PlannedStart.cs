namespace Swarm.Core.Local.Scheduling;

/// <summary>The weighted policy's plan for one waiting activity. Times are broker times.</summary>
/// <param name="Agent">The planned agent.</param>
/// <param name="StartMicros">The planned start.</param>
/// <param name="DueMicros">Since when plans have started it at once; null if this one does not.</param>
/// <param name="HeldAfterMicros">From when a start at this agent would delay another activity of the plan.</param>
internal readonly record struct PlannedStart(AgentId Agent, long StartMicros, long? DueMicros, long HeldAfterMicros);
