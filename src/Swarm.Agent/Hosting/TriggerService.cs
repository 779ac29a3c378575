using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Swarm.Agent.Triggers;

namespace Swarm.Agent.Hosting;

/// <summary>Fires triggers. It stops before the agent leaves, so that a stopping agent starts no campaign.</summary>
internal sealed class TriggerService(TriggerRunner runner, AgentLifetime lifetime) : IHostedService, IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _running = RunAsync(_stopping.Token);
        lifetime.SuperviseUntilCanceled(_running);
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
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
