using Swarm.Agent.Configuration;
using Swarm.Agent.Replication;
using Swarm.Agent.Security.Ca;
using Swarm.Core.Verification;

namespace Swarm.Agent.Hosting;

/// <summary>
/// The rules of a running agent's issuer: the log knows the keys of agents, and its replicas stand in for each other.
/// With automatic replication all issuers do, because each of them is trusted with the log.
/// </summary>
internal sealed class SwarmIssuance(AgentOptions options, LogEntryVerifier entries, ReplicaDirectory replicas)
    : IIssuanceRules
{
    public Digest? RegisteredKeyOf(string agent) =>
        AgentId.TryParse(agent, out AgentId id) ? entries.Keys.NewestKeyOf(id)?.Fingerprint : null;

    public bool SharesIssuanceWith(string issuer) => replicas.Current is var set && (set.Planner.Length > 0
        || ((set.HasReplica(options.Name) || set.RecoveredHost()?.Agent == options.Name)
            && (set.HasReplica(issuer) || set.Former.Contains(issuer))));
}
