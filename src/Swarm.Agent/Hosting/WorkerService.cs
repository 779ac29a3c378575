using Microsoft.Extensions.Hosting;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Context;
using Swarm.Agent.Runtime;
using Swarm.Agent.Workers.Allocations;
using Swarm.Agent.Workers.Pool;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Runs the workers' pool and groups. It starts before the core, which must know of <c>workers.only</c> before it bids,
/// and stops after it, so that attempts can still fetch their checkpoints.
/// </summary>
internal sealed class WorkerService(
    AgentOptions options, WorkerPool pool, WorkerGroups groups, RunRecords records, AgentMailbox mailbox,
    AgentLifetime lifetime) : IHostedService, IAsyncDisposable
{
    private static readonly TimeSpan s_stopLimit = TimeSpan.FromSeconds(20);

    private readonly IReadOnlyList<WorkerGroup> _groups = groups.All;
    private readonly CancellationTokenSource _stopping = new();
    private Task[] _running = [];

    public async Task StartAsync(CancellationToken cancellationToken)
    {
        if (options.Workers.Offer is { } offer)
        {
            await mailbox.PostAsync(new AgentInput.WorkersConfigured(offer), cancellationToken);
        }

        _running = [RunPoolAsync(), groups.RunAsync(_stopping.Token)];
        Array.ForEach(_running, lifetime.SuperviseUntilCanceled);
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        await EndAsync();
        using CancellationTokenSource limit = new(s_stopLimit, pool.Time);
        await Task.WhenAll(_groups.Select(group => group.StopUnusedAsync(limit.Token)))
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
