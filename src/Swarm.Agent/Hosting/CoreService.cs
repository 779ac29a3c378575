using Microsoft.Extensions.Hosting;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Loop;
using Swarm.Agent.Peers;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Staging;

namespace Swarm.Agent.Hosting;

/// <summary>Runs the event loop, feeds it the log, and stops the adapters that carry out its effects.</summary>
internal sealed class CoreService(
    AgentLoop loop,
    EffectRunner effects,
    LogFeed feed,
    ActivityRunner runner,
    DataFabric fabric,
    GrpcPeerTransport peers,
    RouteTable routes,
    AgentLifetime lifetime) : IHostedService, IAsyncDisposable
{
    private readonly CancellationTokenSource _stopping = new();
    private Task _feeding = Task.CompletedTask;

    /// <summary>Whether the core still takes inputs, so that the agent can leave the swarm in order.</summary>
    internal bool IsRunning => !loop.Running.IsCompleted && !effects.Stopped.IsCompleted;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        loop.Start(() => routes.Load.IsOverloaded);
        _feeding = feed.RunAsync(_stopping.Token);
        lifetime.Supervise(loop.Running);
        lifetime.Supervise(_feeding);
        lifetime.StopWhen(effects.Stopped);
        lifetime.CrashWhen(effects.Failed);
        lifetime.CrashWhen(runner.Failed);
        lifetime.CrashWhen(fabric.Failed);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested)
        {
            return;
        }

        // The container would dispose the loop first, but attempts that end still post to its mailbox.
        await _stopping.CancelAsync();
        foreach (IAsyncDisposable part in new IAsyncDisposable[] { runner, loop, effects, fabric, peers })
        {
            await part.DisposeAsync();
        }

        await _feeding.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stopping.Dispose();
    }
}
