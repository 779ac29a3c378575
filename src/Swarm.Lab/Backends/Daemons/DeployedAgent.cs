using Swarm.Lab.Nodes;

namespace Swarm.Lab.Backends.Daemons;

/// <summary>An agent of a run, and the node that has it.</summary>
/// <param name="Index">Its index in the set-up.</param>
internal sealed record DeployedAgent(int Index, string Name, INode Node);
