using System.Threading.Channels;
using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Runtime;

/// <summary>Keeps an agent from starting, publishing or uploading for an attempt that it may have lost.</summary>
/// <remarks>
/// After a partition, a freeze or a suspend, the agent's state is old, and nothing in it shows that. So the state
/// counts only if an entry that this agent sent within the last second has come back through the log.
/// </remarks>
internal sealed class AttemptFence(ICoreReader reader, LogWriter writer, TimeProvider time)
{
    // Below the shortest failure timeout.
    private static readonly TimeSpan s_validity = TimeSpan.FromSeconds(1);
    private static readonly TimeSpan s_probeLimit = TimeSpan.FromSeconds(10);

    private readonly Lock _gate = new();
    private Probe? _latest;

    /// <summary>Waits until the log shows that this agent holds an attempt. The core cancels a lost one.</summary>
    internal async ValueTask ConfirmAsync(RunOrder order, CancellationToken cancellationToken)
    {
        try
        {
            while (!await IsCurrentAsync().WaitAsync(cancellationToken)
                || !await reader.QueryAsync(IsHeld, cancellationToken))
            {
                await Task.Delay(s_validity / 2, time, cancellationToken);
            }
        }
        catch (Exception closed) when (closed is ChannelClosedException or ObjectDisposedException)
        {
            throw new OperationCanceledException("the agent is stopping", closed);
        }

        bool IsHeld(AgentCore core, Instant now) => core.Queries.IsHeldBy(core.Self, order.Activity, order.Attempt);
    }

    /// <summary>Waits until the log has granted an attempt its activity's only start, or the core cancels it.</summary>
    internal async ValueTask ClaimStartAsync(RunOrder order, CancellationToken cancellationToken)
    {
        try
        {
            RunReport request = RunReport.AskingToStart(order.Activity, order.Attempt);
            while (true)
            {
                MemberKey self = await reader.QueryAsync(MemberOf, cancellationToken);
                if (self != default)
                {
                    await writer.WriteAsync(new LogEntry.Running(self, [request]), s_probeLimit, cancellationToken);
                }

                if (await reader.QueryAsync(IsGranted, cancellationToken))
                {
                    return;
                }

                await Task.Delay(s_validity / 2, time, cancellationToken);
            }
        }
        catch (Exception closed) when (closed is ChannelClosedException or ObjectDisposedException)
        {
            throw new OperationCanceledException("the agent is stopping", closed);
        }

        bool IsGranted(AgentCore core, Instant now) => core.Queries.IsHeldBy(core.Self, order.Activity, order.Attempt)
            && core.Queries.Find(order.Activity.Campaign)!.MayStart(order.Activity.Index, order.Attempt);
    }

    private static MemberKey MemberOf(AgentCore core, Instant now) =>
        core.Queries.View.Has(core.Self) ? core.Self : default;

    // All attempts share one probe.
    private Task<bool> IsCurrentAsync()
    {
        lock (_gate)
        {
            if (_latest is not { } probe || (probe.Answer.IsCompleted && AgeOf(probe.Sent) > s_validity))
            {
                (long, DateTimeOffset) sent = (time.GetTimestamp(), time.GetUtcNow());
                _latest = probe = new Probe(sent, ProbeAsync(sent));
            }

            return probe.Answer;
        }
    }

    private async Task<bool> ProbeAsync((long, DateTimeOffset) sent)
    {
        MemberKey self = await reader.QueryAsync(MemberOf, CancellationToken.None);
        return self != default
            && await writer.WriteAsync(new LogEntry.Running(self, []), s_probeLimit, CancellationToken.None)
                is WriteOutcome.Applied
            && AgeOf(sent) <= s_probeLimit;
    }

    // The monotonic clock stands still during a suspend, and the wall clock can be set back.
    private TimeSpan AgeOf((long Stamp, DateTimeOffset Time) sent) =>
        TimeSpan.FromTicks(Math.Max(time.GetElapsedTime(sent.Stamp).Ticks, (time.GetUtcNow() - sent.Time).Ticks));

    private sealed record Probe((long, DateTimeOffset) Sent, Task<bool> Answer);
}
