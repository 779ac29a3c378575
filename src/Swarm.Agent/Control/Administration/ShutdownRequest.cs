namespace Swarm.Agent.Control.Administration;

/// <summary>A request to stop the agent.</summary>
/// <param name="Grace">How long running activities may continue.</param>
/// <param name="WithBroker">Whether to stop its broker even if other agents use it.</param>
internal sealed record ShutdownRequest(TimeSpan Grace, bool WithBroker);
