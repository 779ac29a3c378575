using Swarm.Agent.Copies;

namespace Swarm.Agent.Hosting;

/// <summary>Keeps the copies of results at their count.</summary>
internal sealed class CopyService(ResultCopier copier, AgentLifetime lifetime) : LoopService(lifetime)
{
    protected override Task RunAsync(CancellationToken cancellationToken) => copier.RunAsync(cancellationToken);
}
