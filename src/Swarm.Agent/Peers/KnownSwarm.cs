using Swarm.Agent.Peers.Contracts;

namespace Swarm.Agent.Peers;

/// <summary>The swarm information that an agent gives to joiners.</summary>
/// <param name="Swarm">The swarm's id.</param>
/// <param name="Members">The members and pending joiners.</param>
internal sealed record KnownSwarm(Digest Swarm, IReadOnlyList<KnownPeer> Members);
