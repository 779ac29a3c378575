using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Adapts one of the agent's hosted services to the host in two ways. The service is constructed only when its turn
/// comes, so its constructor can take what earlier services produced while they started. And it is stopped before the
/// web server, because an agent must answer its peers until it has left the swarm.
/// </summary>
internal sealed class DeferredService<TService>(IServiceProvider provider) : IHostedLifecycleService
    where TService : IHostedService
{
    private TService? _service;

    public Task StartingAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _service = provider.GetRequiredService<TService>();
        return _service.StartAsync(cancellationToken);
    }

    public Task StartedAsync(CancellationToken cancellationToken) =>
        (_service as IListeningObserver)?.OnListeningAsync() ?? Task.CompletedTask;

    // Each service limits its own stop; the host's token limits the web server's.
    public Task StoppingAsync(CancellationToken cancellationToken) =>
        _service?.StopAsync(CancellationToken.None) ?? Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StoppedAsync(CancellationToken cancellationToken) => Task.CompletedTask;
}
