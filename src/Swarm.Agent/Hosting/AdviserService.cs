using Swarm.Agent.Advising;

namespace Swarm.Agent.Hosting;

/// <summary>Runs the adviser of the llm policy. It exists only at an agent that has an endpoint.</summary>
internal sealed class AdviserService(AdviserRunner runner, AgentLifetime lifetime) : LoopService(lifetime)
{
    protected override Task RunAsync(CancellationToken cancellationToken) => runner.RunAsync(cancellationToken);
}
