using System.Threading.Channels;
using Microsoft.Extensions.Hosting;

namespace Swarm.Agent.Hosting;

/// <summary>A service that runs one supervised task from its start until it is stopped.</summary>
internal abstract class LoopService(AgentLifetime lifetime) : IHostedService, IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private Task _running = Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _running = RunUntilClosedAsync(_stopping.Token);
        lifetime.SuperviseUntilCanceled(_running);
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await _stopping.CancelAsync();
        await OnStoppingAsync();
        await _running.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        await StopAsync(CancellationToken.None);
        _stopping.Dispose();
    }

    protected abstract Task RunAsync(CancellationToken cancellationToken);

    /// <summary>Runs after the task is canceled, and before it is awaited.</summary>
    protected virtual Task OnStoppingAsync() => Task.CompletedTask;

    private async Task RunUntilClosedAsync(CancellationToken cancellationToken)
    {
        try
        {
            await RunAsync(cancellationToken);
        }
        catch (ChannelClosedException)
        {
            // The event loop has ended, and its own service reports why.
        }
    }
}
