namespace Swarm.Core.Queries;

/// <summary>The estimated cost of an activity at one agent. Times are in microseconds.</summary>
/// <param name="Agent">The agent.</param>
/// <param name="Refusal">Why the agent cannot run it; empty if it can.</param>
/// <param name="WaitMicros">The queueing time.</param>
/// <param name="MoveBytes">The bytes to transfer; known for the queried agent itself.</param>
/// <param name="MoveMicros">The transfer time.</param>
/// <param name="RunMicros">The run time.</param>
public sealed record CandidateSnapshot(
    AgentId Agent, string Refusal, long WaitMicros, long MoveBytes, long MoveMicros, long RunMicros)
{
    /// <summary>The sum, by which agents are ranked.</summary>
    public long TotalMicros => WaitMicros + MoveMicros + RunMicros;
}
