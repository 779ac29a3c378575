using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.State.Ledger;

namespace Swarm.Core.Local.Membership;

/// <summary>
/// Activates a higher protocol version once every agent supports it, and stops this agent when the log activates a
/// version that it does not support.
/// </summary>
internal sealed class ProtocolUpgrader(CoreSettings settings, ReplicatedState state, AppendTracker appends)
{
    private Instant? _possibleSince;

    /// <summary>Whether this agent knows the rules that apply to the next entry.</summary>
    internal bool IsSupported => state.Views.Protocol <= settings.Protocol;

    /// <summary>Whether the active rules are too old for this agent to work under.</summary>
    /// <remarks>The simulator and the replay of a recording can stand for an older build, which had no limit.</remarks>
    internal bool AwaitsActivation =>
        state.Views.Protocol < ProtocolVersion.Previous && settings.Protocol >= ProtocolVersion.Previous;

    /// <summary>Reports a new active version.</summary>
    internal void OnApplied(AgentInput.LogEntryRead entry, ApplyResult applied, Outbox outbox)
    {
        if (applied.IgnoreReason is not null || entry.Event is not (LogEntry.Founded or LogEntry.ProtocolActivated)
            || state.Views.Protocol == ProtocolVersion.Oldest)
        {
            return;
        }

        Report(outbox);
    }

    /// <summary>Reports the active version, and stops this agent if it does not support it.</summary>
    internal void Report(Outbox outbox)
    {
        outbox.Observe(new AgentEvent.ProtocolChanged(state.Views.Protocol));
        if (!IsSupported)
        {
            outbox.Add(new Effect.Stop(
                $"the swarm uses protocol {state.Views.Protocol} and this agent supports only {settings.Protocol}: "
                + "upgrade it, or remove 'agreement.maxProtocol' from its configuration")
            {
                IsError = true,
            });
        }
    }

    /// <summary>Appends the activation. Each member waits by its rank, so usually only one appends.</summary>
    internal void Work(MemberKey self, Instant now, Outbox outbox)
    {
        int common = state.Views.CommonProtocol;
        _possibleSince = common > state.Views.Protocol ? _possibleSince ?? now : null;
        if (_possibleSince is { } since
            && now.Since(since) >= state.View.IndexOf(self.Agent) * settings.AppendRankMicros)
        {
            appends.TryAppend(
                new AppendKey(AppendPurpose.Protocol), new LogEntry.ProtocolActivated(common), now, outbox);
        }
    }
}
