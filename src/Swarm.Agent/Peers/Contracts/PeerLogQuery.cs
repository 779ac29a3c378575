namespace Swarm.Agent.Peers.Contracts;

/// <summary>A request for a task's output.</summary>
/// <param name="Activity">The activity.</param>
/// <param name="Attempt">The attempt; null for the latest.</param>
/// <param name="Follow">Whether to keep streaming until the attempt ends.</param>
/// <param name="TailLines">The number of trailing lines; 0 for all that is retained.</param>
internal sealed record PeerLogQuery(ActivityId Activity, Attempt? Attempt, bool Follow, int TailLines);
