using Microsoft.Extensions.Hosting;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Attempts;
using Swarm.Agent.Runtime;
using Swarm.Core.Messages;

namespace Swarm.Agent.Hosting;

/// <summary>Leaves the swarm: gives running activities their grace period, and announces the departure.</summary>
internal sealed class DepartureService(
    AgentOptions options,
    CoreService core,
    ActivityRunner runner,
    ICoreReader reader,
    AgentMailbox mailbox,
    AgentLifetime lifetime,
    TimeProvider time) : IHostedService
{
    private static readonly TimeSpan s_leaveTimeout = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan s_voteTimeout = TimeSpan.FromSeconds(2);

    public Task StartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

    public Task StopAsync(CancellationToken cancellationToken) =>
        core.IsRunning ? LeaveAsync(lifetime.Request?.Grace ?? options.Grace) : Task.CompletedTask;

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
