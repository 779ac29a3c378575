namespace Swarm.Lab.Nodes;

/// <summary>A node could not do what it was asked, but is still reachable.</summary>
internal sealed class NodeException(string message) : SwarmException(ErrorCode.CannotStart, message);
