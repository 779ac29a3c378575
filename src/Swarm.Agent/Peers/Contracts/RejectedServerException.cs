namespace Swarm.Agent.Peers.Contracts;

/// <summary>
/// A server answered, but did not prove that it is the member that was sought. It may have taken that member's address,
/// so its answer says nothing about whether the swarm accepts the caller.
/// </summary>
internal sealed class RejectedServerException(string message, Exception? inner = null)
    : SwarmException(ErrorCode.PeerRefused, message, inner);
