namespace Swarm.Sdk.Views;

/// <summary>An agent's estimated cost for running an activity.</summary>
/// <param name="Agent">The agent.</param>
/// <param name="Refusal">Why the agent cannot run the activity; empty if it can.</param>
/// <param name="Wait">The estimated queue time.</param>
/// <param name="MoveBytes">The bytes to transfer.</param>
/// <param name="Move">The estimated transfer time.</param>
/// <param name="Run">The estimated runtime.</param>
/// <param name="Total">The sum, by which agents are ranked.</param>
/// <param name="Age">The age of the data behind the estimate.</param>
public sealed record Candidate(
    string Agent, string Refusal, TimeSpan Wait, long MoveBytes, TimeSpan Move, TimeSpan Run, TimeSpan Total,
    TimeSpan Age);
