using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Appends;

/// <summary>Appends no-op entries, to advance log time and to show that this agent can still write.</summary>
/// <remarks>
/// Log time advances only with entries, and by a bounded amount per entry. If nothing were appended, an attempt whose
/// agent has hung would never become overdue. So while an attempt is open and the log has been idle long enough for its
/// time to stall, or for a holder to be overdue by the local clock, this class appends an empty progress report. All
/// agents then use that entry's timestamp.
/// </remarks>
internal sealed class NoOpEntryWriter(CoreSettings settings, ReplicatedState state, AppendTracker appends)
{
    /// <summary>Appends an entry if this agent is marked silent or log time has to advance.</summary>
    internal void WriteIfDue(MemberKey self, Instant now, Outbox outbox)
    {
        if (state.Ledger.IsSilent(self.Agent) || IsMyTurn(self, now) || IsWaitDue(self, now))
        {
            appends.TryAppend(
                new AppendKey(AppendPurpose.Progress), new LogEntry.Running(self, []), now, outbox);
        }
    }

    // Work that waits for an outage or a pause to end goes on with the first entry after its time.
    private bool IsWaitDue(MemberKey self, Instant now) =>
        state.Ledger.NextWakeMicros is < long.MaxValue and var next
        && state.CommitteeOf(0).RankOf(self) is >= 0 and var rank
        && state.Clock.QuietMicros(now)
            > Math.Max(settings.ClockQuietMicros, next - state.BrokerMicros) + (rank * settings.AppendRankMicros);

    // The committee that would revoke the attempt writes, staggered by rank, so usually only one member does.
    private bool IsMyTurn(MemberKey self, Instant now)
    {
        long quietMicros = state.Clock.QuietMicros(now);
        if (quietMicros < settings.ClockQuietMicros
            || state.Ledger.Deadlines.NextFrom(state.WorkMicros) is not { } next)
        {
            return false;
        }

        int rank = state.CommitteeOf(RendezvousHash.Bucket(next.Activity, state.View)).RankOf(self);
        long dueMicros = Math.Min(next.Micros - state.WorkMicros, state.Limits.MaxSilenceMicros);
        return rank >= 0
            && quietMicros > Math.Max(settings.ClockQuietMicros, dueMicros) + rank * settings.AppendRankMicros;
    }
}
