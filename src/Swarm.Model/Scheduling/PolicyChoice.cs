namespace Swarm.Model.Scheduling;

/// <summary>The agent that a custom policy chose for an attempt of a job.</summary>
internal sealed record PolicyChoice(string Campaign, string Job, int Attempt, string Agent);
