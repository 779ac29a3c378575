using Swarm.Core.Primitives;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>A member's identity and address, as given to a joiner.</summary>
/// <param name="Key">Its name and incarnation; the incarnation is 0 until it has one.</param>
/// <param name="Endpoint">Its peer address, as <c>host:port</c>.</param>
internal sealed record KnownPeer(MemberKey Key, string Endpoint);
