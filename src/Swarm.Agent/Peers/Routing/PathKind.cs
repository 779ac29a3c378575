namespace Swarm.Agent.Peers.Routing;

/// <summary>The ways to get a connection, in order of preference.</summary>
internal enum PathKind
{
    /// <summary>This agent dials the target.</summary>
    Direct,

    /// <summary>The target dials this agent, which asks for that over the target's own link.</summary>
    Reversed,

    /// <summary>Other members forward the connection.</summary>
    Relayed,
}
