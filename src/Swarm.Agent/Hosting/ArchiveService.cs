using Microsoft.Extensions.Hosting;
using Swarm.Agent.Configuration;
using Swarm.Agent.Control.Campaigns;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Loop;
using Swarm.Agent.Platform;
using Swarm.Agent.Runtime;
using Swarm.Agent.Snapshots;

namespace Swarm.Agent.Hosting;

/// <summary>Connects the core to the archive, closes unused campaigns, and trims the log.</summary>
internal sealed class ArchiveService(
    AgentOptions options,
    RecordedCore recorded,
    CoreQueryQueue queries,
    EffectRunner effects,
    AgentEventObserver observer,
    CampaignWatch watch,
    ArchiveCache cache,
    DeletedCampaigns deleted,
    SnapshotSaver writer,
    LogTrimmer trimmer,
    AgentLifetime lifetime) : IHostedService, IAsyncDisposable
{
    private readonly TaskSet _tasks = new();
    private readonly CancellationTokenSource _stopping = new();

    public Task StartAsync(CancellationToken cancellationToken)
    {
        recorded.Core.Queries.OpenArchived = cache.Find;
        queries.OpenArchivedAsync = cache.OpenAsync;
        effects.SaveSnapshot = snapshot =>
        {
            writer.Save(snapshot, watch.ChangesOf);
            cache.OnArchived(snapshot);
        };
        observer.CampaignRestored = cache.OnRestored;
        observer.CampaignDeleted = campaign =>
        {
            cache.OnDeleted(campaign.Header.Id);
            deleted.OnDeleted(campaign);
        };
        _tasks.Start(() => cache.SweepAsync(_stopping.Token));
        if (options.Pool.Retention is { } retention)
        {
            _tasks.Start(() => trimmer.RunAsync(retention, _stopping.Token));
        }

        lifetime.CrashWhen(_tasks.Failed);
        lifetime.CrashWhen(writer.Failed);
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
        await writer.DisposeAsync();
        await deleted.DisposeAsync();
        _stopping.Dispose();
    }
}
