using Microsoft.Extensions.Hosting;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Platform;
using Swarm.Agent.Snapshots;

namespace Swarm.Agent.Hosting;

/// <summary>Closes the archived campaigns that are no longer used, and trims the log.</summary>
internal sealed class ArchiveService(
    AgentOptions options,
    ArchiveCache cache,
    DeletedCampaigns deleted,
    SnapshotSaver saver,
    LogTrimmer trimmer,
    AgentLifetime lifetime) : IHostedService, IAsyncDisposable
{
    private readonly TaskSet _tasks = new();
    private readonly CancellationTokenSource _stopping = new();

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _tasks.Start(() => cache.SweepAsync(_stopping.Token));
        if (options.Pool.Retention is { } retention)
        {
            _tasks.Start(() => trimmer.RunAsync(retention, _stopping.Token));
        }

        lifetime.CrashWhen(_tasks.Failed);
        lifetime.CrashWhen(saver.Failed);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken) => DisposeAsync().AsTask();

    public async ValueTask DisposeAsync()
    {
        if (_stopping.IsCancellationRequested)
        {
            return;
        }

        await _stopping.CancelAsync();
        await _tasks.WhenAllAsync();
        await saver.DisposeAsync();
        await deleted.DisposeAsync();
        _stopping.Dispose();
    }
}
