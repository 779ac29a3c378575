using Swarm.Agent.Replication;

namespace Swarm.Agent.Hosting;

/// <summary>Fetches backups of the log while this agent is the standby.</summary>
internal sealed class StandbyService(StandbyBackup standby, AgentLifetime lifetime) : LoopService(lifetime)
{
    protected override Task RunAsync(CancellationToken cancellationToken) => standby.RunAsync(cancellationToken);
}
