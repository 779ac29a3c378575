using Swarm.Agent.Replication;

namespace Swarm.Agent.Hosting;

/// <summary>Requests a new server for another replica that has lost its store.</summary>
internal sealed class RebuildService(ReplicaRebuilder rebuilder, AgentLifetime lifetime) : LoopService(lifetime)
{
    protected override Task RunAsync(CancellationToken cancellationToken) => rebuilder.RunAsync(cancellationToken);
}
