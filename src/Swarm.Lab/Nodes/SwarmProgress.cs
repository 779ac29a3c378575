namespace Swarm.Lab.Nodes;

/// <summary>What an agent reports of its swarm.</summary>
/// <param name="Members">The agents in its view.</param>
/// <param name="Completed">The number of completed jobs.</param>
/// <param name="Ended">The number of campaigns that have ended.</param>
internal sealed record SwarmProgress(string[] Members, int Completed, int Ended);
