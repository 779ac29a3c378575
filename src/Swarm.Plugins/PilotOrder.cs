using Swarm.Model;

namespace Swarm.Plugins;

/// <summary>A request for a pilot job.</summary>
/// <param name="Name">The job's name, by which it is found again.</param>
/// <param name="Script">The job script.</param>
/// <param name="Needs">The resources, time limit and options, expressed as an activity.</param>
public sealed record PilotOrder(string Name, string Script, ActivitySpec Needs);
