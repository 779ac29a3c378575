namespace Swarm.Sdk.Views;

/// <summary>A pilot: an agent that another agent submitted as a batch job.</summary>
/// <param name="Agent">The pilot's name.</param>
/// <param name="Job">The job's id; empty until it has one.</param>
/// <param name="State">queued, starting or working.</param>
/// <param name="Note">The batch system's pending reason or node list; may be empty.</param>
public sealed record Pilot(string Agent, string Job, string State, string Note);
