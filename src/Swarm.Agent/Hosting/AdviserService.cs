using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Swarm.Agent.Advising;

namespace Swarm.Agent.Hosting;

/// <summary>Runs the adviser of the llm policy. It exists only at an agent that has an endpoint.</summary>
internal sealed class AdviserService(AdviserRunner runner, AgentLifetime lifetime) : IHostedService, IAsyncDisposable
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
