using Swarm.Core.Ledger;

namespace Swarm.Core.Membership;

/// <summary>
/// Activates a higher protocol version once every agent supports it, and stops this agent when the log activates a
/// version that it does not support.
/// </summary>
internal sealed class ProtocolUpgrader(CoreSettings settings, LogFold fold, AppendTable appends)
{
    private Instant? _possibleSince;

    /// <summary>Whether this agent knows the rules that apply to the next entry.</summary>
    internal bool IsSupported => fold.Views.Protocol <= settings.Protocol;

    /// <summary>Reports a new active version.</summary>
    internal void OnFolded(AgentInput.PoolEntry entry, FoldNews news, Outbox outbox)
    {
        if (news.Ignored is not null || entry.Event is not (PoolEvent.Founded or PoolEvent.ProtocolActivated)
            || fold.Views.Protocol == ProtocolVersion.Oldest)
        {
            return;
        }

        outbox.Observe(new AgentEvent.ProtocolChanged(fold.Views.Protocol));
        if (!IsSupported)
        {
            outbox.Add(new Effect.Stop(
                $"the swarm uses protocol {fold.Views.Protocol} and this agent supports only {settings.Protocol}: "
                + "upgrade it, or remove 'agreement.maxProtocol' from its configuration")
            {
                IsError = true,
            });
        }
    }

    /// <summary>Appends the activation. Each member waits by its rank, so usually only one appends.</summary>
    internal void Work(MemberKey self, Instant now, Outbox outbox)
    {
        int common = fold.Views.CommonProtocol;
        _possibleSince = common > fold.Views.Protocol ? _possibleSince ?? now : null;
        if (_possibleSince is { } since && now.Since(since) >= fold.View.PlaceOf(self.Agent) * settings.AppendRankMicros)
        {
            appends.TryAppend(new AppendKey(AppendPurpose.Protocol), new PoolEvent.ProtocolActivated(common), now, outbox);
        }
    }
}
