using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Swarm.Agent.Sites;
using Swarm.Agent.Staging;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Lets this agent be the gateway to linked sites. It starts before the first attempt, which may need their data.
/// </summary>
internal sealed class GatewayService(
    SiteRunner runner, SiteService service, SiteContent content, DataFabric fabric, AgentLifetime lifetime)
    : IHostedService, IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        fabric.Sites = content;
        _running = RunAsync(_stopping.Token);
        lifetime.SuperviseUntilCanceled(_running);
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
        await service.StopAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(CancellationToken.None);
        _stopping.Dispose();
    }

    private async Task RunAsync(CancellationToken cancellationToken)
    {
        try
        {
            await runner.RunAsync(cancellationToken);
        }
        catch (ChannelClosedException)
        {
            // The event loop has ended, and its own service reports why.
        }
    }
}
