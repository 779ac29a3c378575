using Swarm.Agent.Pool;

namespace Swarm.Agent;

/// <summary>The result of locating the swarm.</summary>
/// <param name="Pool">The log and its broker.</param>
/// <param name="MayFound">Whether this agent founds the swarm if the log is empty.</param>
internal sealed record AgentIntroduction(PoolPlace Pool, bool MayFound);
