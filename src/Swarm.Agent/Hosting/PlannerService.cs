using Swarm.Agent.Replication;

namespace Swarm.Agent.Hosting;

/// <summary>Chooses the standby and the first replicas, if this agent has the standing order.</summary>
internal sealed class PlannerService(ReplicationPlanner planner, AgentLifetime lifetime) : LoopService(lifetime)
{
    protected override Task RunAsync(CancellationToken cancellationToken) => planner.RunAsync(cancellationToken);
}
