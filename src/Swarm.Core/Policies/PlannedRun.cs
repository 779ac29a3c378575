namespace Swarm.Core.Policies;

/// <summary>Where and when a plan runs a job.</summary>
/// <param name="Job">The job's index.</param>
/// <param name="Agent">The agent's index.</param>
/// <param name="StartMicros">Its start, from the time of the plan.</param>
/// <param name="EndMicros">Its end.</param>
internal readonly record struct PlannedRun(int Job, int Agent, long StartMicros, long EndMicros);
