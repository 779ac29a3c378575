using Swarm.Agent.Triggers;

namespace Swarm.Agent.Hosting;

/// <summary>Fires triggers. It stops before the agent leaves, so that a stopping agent starts no campaign.</summary>
internal sealed class TriggerService(TriggerRunner runner, AgentLifetime lifetime) : LoopService(lifetime)
{
    protected override Task RunAsync(CancellationToken cancellationToken) => runner.RunAsync(cancellationToken);
}
