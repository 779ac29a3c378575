using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>An agent of a run, and the node that has it.</summary>
/// <param name="Index">Its index in the set-up.</param>
internal sealed record DeployedAgent(int Index, string Name, INode Node)
{
    /// <summary>The agents of each swarm, with its founder first.</summary>
    internal static DeployedAgent[][] BySwarm(Setup setup, IEnumerable<DeployedAgent> agents) =>
        [.. agents.GroupBy(agent => setup.FounderOf(agent.Index)).Select(swarm => swarm.ToArray())];
}
