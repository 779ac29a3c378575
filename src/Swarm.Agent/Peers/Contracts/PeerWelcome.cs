namespace Swarm.Agent.Peers.Contracts;

/// <summary>The swarm information that an agent gives to an authenticated peer.</summary>
/// <param name="Host">The sender.</param>
/// <param name="Swarm">The swarm's id.</param>
/// <param name="BrokerUrl">The broker's address.</param>
/// <param name="BrokerToken">The broker's token, or null if it needs none.</param>
/// <param name="Log">The swarm's short name at the broker.</param>
/// <param name="Members">The members that the sender knows, including itself.</param>
internal sealed record PeerWelcome(
    AgentId Host, Digest Swarm, string BrokerUrl, string? BrokerToken, string Log, IReadOnlyList<KnownPeer> Members)
{
    /// <summary>
    /// The agent that hosts the broker and must also be contacted for access; null for an external broker.
    /// </summary>
    internal AgentId? BrokerHost { get; init; }

    /// <summary>The replicas of the log, as far as the sender knows.</summary>
    internal Protocol.V1.ReplicaSet? Replicas { get; init; }

    /// <summary>Whether the sender runs a replica, which now admits the receiver.</summary>
    internal bool RunsReplica { get; init; }

    /// <summary>The sequence numbers of the newest stable snapshots that the sender knows.</summary>
    internal IReadOnlyList<ulong> Snapshots { get; init; } = [];

    /// <summary>Omits the token.</summary>
    public override string ToString() => $"welcome of {Host} to {Swarm.Short}";
}
