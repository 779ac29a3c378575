using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;

namespace Swarm.Core.Local.Snapshots;

/// <summary>
/// Requests a snapshot when enough has happened. Each member waits by its rank, so usually only one appends.
/// </summary>
internal sealed class SnapshotRequester(CoreSettings settings, ReplicatedState state, AppendTracker appends)
{
    private const int IdleDivisor = 10;

    private Instant? _dueSince;

    internal void OnTick(MemberKey self, Instant now, Outbox outbox)
    {
        _dueSince = IsDue(now) ? _dueSince ?? now : null;
        if (_dueSince is { } since && now.Since(since) >= state.View.IndexOf(self.Agent) * settings.AppendRankMicros)
        {
            appends.TryAppend(
                new AppendKey(AppendPurpose.Snapshot), new LogEntry.SnapshotRequested(state.Snapshots.Last), now,
                outbox);
        }
    }

    private bool IsDue(Instant now)
    {
        if (settings.SnapshotWork == 0 || state.Views.Protocol < ProtocolVersion.Snapshots)
        {
            return false;
        }

        long work = state.Snapshots.Work;
        bool isIdle = state.Clock.QuietMicros(now) >= settings.SnapshotIdleMicros;

        // Each snapshot stores the unfinished campaigns again. Waiting for half their size keeps the total linear.
        return state.Snapshots.IsOutdated
            || (work > settings.SnapshotWork / (isIdle ? IdleDivisor : 1)
                && 2 * work >= state.Ledger.Campaigns
                    .Where(one => !one.IsFinal).Sum(one => one.Activities.Length + one.LastChange));
    }
}
