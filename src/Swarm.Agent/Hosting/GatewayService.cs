using Swarm.Agent.Sites;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Lets this agent be the gateway to linked sites. It starts before the first attempt, which may need their data.
/// </summary>
internal sealed class GatewayService(SiteRunner runner, SiteService service, AgentLifetime lifetime)
    : LoopService(lifetime)
{
    protected override Task RunAsync(CancellationToken cancellationToken) => runner.RunAsync(cancellationToken);

    protected override Task OnStoppingAsync() => service.StopAsync();
}
