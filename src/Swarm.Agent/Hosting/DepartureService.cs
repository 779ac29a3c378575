using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Pilots;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>
/// Leaves the swarm gracefully: cancels the pilots, gives running activities their grace period and announces the
/// departure. It also stops an agent whose <c>shift</c> is over.
/// </summary>
internal sealed class DepartureService(
    AgentOptions options,
    CoreService core,
    ActivityRunner runner,
    PilotService pilots,
    ICoreReader reader,
    AgentMailbox mailbox,
    DataFabric fabric,
    DiskContentStore store,
    IBlobSource peers,
    AgentLifetime lifetime,
    TimeProvider time,
    ILogger<DepartureService> logger) : IHostedService, IAsyncDisposable
{
    private static readonly TimeSpan s_leaveTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_voteTimeout = TimeSpan.FromSeconds(2);
    private static readonly TimeSpan s_evacuationTimeout = TimeSpan.FromSeconds(90);

    private readonly CancellationTokenSource _disposing = new();
    private Task _shift = Task.CompletedTask;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        Task<string> shift = new LifetimeWatcher(options.Shift, reader, fabric, time).WaitForEndAsync(_disposing.Token);
        lifetime.StopWhen(shift);
        _shift = shift;
        return Task.CompletedTask;
    }

    public async Task StopAsync(CancellationToken cancellationToken)
    {
        if (!core.IsRunning)
        {
            return;
        }

        await (pilots.Fleet?.EndAsync() ?? Task.CompletedTask);
        TimeSpan grace = lifetime.Request?.Grace ?? options.Grace;
        if (options.Shift.For is { } parent)
        {
            await EvacuateAsync(parent, grace);
        }

        await LeaveAsync(grace);
    }

    public async ValueTask DisposeAsync()
    {
        await _disposing.CancelAsync();
        await _shift.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _disposing.Dispose();
    }

    // A pilot copies the content that others may still need to its parent before it leaves.
    private async Task EvacuateAsync(string parent, TimeSpan grace)
    {
        using CancellationTokenSource timeout = new(s_evacuationTimeout + grace, time);
        try
        {
            await mailbox.PostAsync(new AgentInput.Operator(OperatorCommand.Drain), timeout.Token);
            await reader.WaitAsync(state => state.Queries.IsIdle, grace, timeout.Token);
            await new OutputEvacuator(reader, store, peers, logger).RunAsync(parent, timeout.Token);
        }
        catch (OperationCanceledException)
        {
            // Content that was not copied in time is recomputed where it is needed.
        }
    }

    // The core appends the departure itself, since it must stop bidding at the same moment.
    private async Task LeaveAsync(TimeSpan grace)
    {
        await mailbox.PostAsync(new AgentInput.Operator(OperatorCommand.Leave), CancellationToken.None);
        if (!await TryLeaveAsync(grace))
        {
            // Without their releases in the log, the others would await the ended attempts for their leases.
            await runner.StopAsync();
            await TryLeaveAsync(TimeSpan.Zero);
        }
    }

    // Returns whether all runs have ended. If the log misses the departure, the others detect the missing heartbeats.
    private async Task<bool> TryLeaveAsync(TimeSpan grace)
    {
        using CancellationTokenSource timeout = new(grace + s_leaveTimeout, time);
        bool haveEnded = false;
        try
        {
            await reader.WaitAsync(state => state.Queries.Running + state.Queries.Queued == 0, grace, timeout.Token);
            haveEnded = await reader.QueryAsync((state, _) => state.Queries.IsIdle, timeout.Token);
            haveEnded |= await reader.WaitAsync(state => state.HasLeft, s_leaveTimeout, timeout.Token);
            await reader.WaitAsync(state => !state.Queries.NeedsVoteOf(state.Self), s_voteTimeout, timeout.Token);
            return haveEnded;
        }
        catch (OperationCanceledException)
        {
            return haveEnded;
        }
    }
}
