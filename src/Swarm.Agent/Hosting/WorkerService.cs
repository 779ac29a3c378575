using Microsoft.Extensions.Hosting;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Workers.Allocations;
using Swarm.Agent.Workers.Pool;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Runs the workers' pool and groups. It starts before the core, which must know of <c>workers.only</c> before it bids,
/// and stops after it, so that attempts can still fetch their checkpoints.
/// </summary>
internal sealed class WorkerService(
    WorkerPool pool, WorkerGroups groups, RunRecords records, AgentLifetime lifetime)
    : IHostedService, IAsyncDisposable
{
    private static readonly TimeSpan s_stopLimit = TimeSpan.FromSeconds(20);

    private readonly CancellationTokenSource _stopping = new();
    private Task[] _running = [];

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        await groups.RefreshAsync();
        _running = [RunPoolAsync(), groups.RunAsync(_stopping.Token)];
        Array.ForEach(_running, lifetime.SuperviseUntilCanceled);
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await EndAsync();
        using CancellationTokenSource limit = new(s_stopLimit, pool.Time);
        await Task.WhenAll(groups.All.Select(group => group.StopUnusedAsync(limit.Token)))
            .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }

    public async ValueTask DisposeAsync()
    {
        await EndAsync();
        _stopping.Dispose();
    }

    // The start does not wait for the recovery, because only the core can empty a full mailbox.
    private async Task RunPoolAsync()
    {
        await pool.RecoverAsync(records.Found);
        await pool.RunAsync(_stopping.Token);
    }

    private async Task EndAsync()
    {
        await _stopping.CancelAsync();
        await Task.WhenAll(_running).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
    }
}
