using Swarm.Protocol.V1;

namespace Swarm.Agent.Replication;

/// <summary>A member that may hold the log.</summary>
/// <param name="Host">Its name, address and key.</param>
/// <param name="Incarnation">Identifies its process.</param>
/// <param name="Reply">What it says about its host and links.</param>
internal sealed record ReplicaCandidate(Replica Host, ulong Incarnation, CandidacyReply Reply)
{
    internal string Name => Host.Agent;
}
