using Swarm.Agent.Configuration;
using Swarm.Agent.Runtime;
using Swarm.Agent.Staging;
using Swarm.Core.Local.Pilots;
using Swarm.Core.Primitives;
using Swarm.Core.Queries;

namespace Swarm.Agent.Pilots;

/// <summary>Checks once a second whether this temporary agent should leave.</summary>
internal sealed class LifetimeWatcher(ShiftOptions options, ICoreReader reader, DataFabric fabric, TimeProvider time)
{
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromSeconds(1);

    /// <summary>Waits until the agent should leave, and returns the reason.</summary>
    internal async Task<string> WaitForEndAsync(CancellationToken cancellationToken)
    {
        if (options == new ShiftOptions())
        {
            await Task.Delay(Timeout.InfiniteTimeSpan, time, cancellationToken);
        }

        LifetimeMonitor monitor = new(new LifetimeRules(
            options.Lasts is { } lasts ? new Instant((long)lasts.TotalMicroseconds) : null,
            (long?)options.Idle?.TotalMicroseconds));
        while (true)
        {
            await Task.Delay(s_pollInterval, time, cancellationToken);
            string? reason = await reader.QueryAsync(
                (core, now) =>
                {
                    bool isMember = core.Queries.View.Has(core.Self);
                    bool isBusy = !core.Queries.IsIdle || fabric.ActiveTransfers > 0;
                    return monitor.GetLeaveReason(isMember, isBusy, IsDisconnected(core.Queries, isMember), now);
                },
                cancellationToken);
            if (reason is not null)
            {
                return reason;
            }
        }
    }

    private bool IsDisconnected(CoreQueries queries, bool isMember) =>
        options.For is { } agent && !(isMember && queries.View.Members.Any(member => member.Agent.Text == agent));
}
