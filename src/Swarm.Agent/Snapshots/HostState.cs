using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Snapshots;

/// <summary>The part of the replicated state that is kept outside the core.</summary>
/// <param name="Trust">The trust list by which user requests are verified; empty if they need no signature.</param>
/// <param name="Replicas">The replicas, by the log alone.</param>
/// <param name="IssuerGrants">The latest issuer grants that were granted to replicas.</param>
internal sealed record HostState(string Trust, V1.ReplicaSet Replicas, IReadOnlyList<string> IssuerGrants);
