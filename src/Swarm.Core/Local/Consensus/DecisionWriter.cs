using Swarm.Core.Local.Appends;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;

namespace Swarm.Core.Local.Consensus;

/// <summary>
/// Appends decisions to the log, in slot order per bucket because an out-of-order decision is ignored. The proposer
/// appends at once. The other members append after a delay by rank, if the entry has not appeared.
/// </summary>
internal sealed class DecisionWriter(
    CoreSettings settings, ReplicatedState state, ConsensusReplica consensus, AppendTracker appends)
{
    /// <summary>Appends the decisions that are due.</summary>
    internal void Write(MemberKey self, Instant now, Outbox outbox)
    {
        foreach (int bucket in consensus.Buckets)
        {
            Slot due = state.NextSlot(bucket);
            foreach (Round round in consensus.OpenIn(bucket))
            {
                // This member's appends normally arrive in order, so it pipelines them without waiting to read each one
                // back.
                if (round.Slot != due || !IsWriting(round, self, now, outbox))
                {
                    break;
                }

                due = due.Next;
            }
        }
    }

    private bool IsWriting(Round round, MemberKey self, Instant now, Outbox outbox)
    {
        if (round.Decided is not { } decided || round.DecidedBatch is not { } batch)
        {
            return false;
        }

        round.DueSince ??= now;
        AppendKey key = new(AppendPurpose.Decision, round.Slot);

        // A decision that was appended ahead of its turn may have been ignored, so it is appended again when it is
        // next.
        bool isInTurn = round.Slot == state.NextSlot(round.Slot.Bucket);
        if ((isInTurn || !round.IsWritten) && IsDue(round, decided, self, now))
        {
            round.IsWritten = true;
            appends.TryAppend(key, new LogEntry.Assigned(round.Slot, batch, decided), now, outbox);
        }

        return appends.IsInFlight(key, now);
    }

    private bool IsDue(Round round, Certificate decided, MemberKey self, Instant now)
    {
        int seats = round.Committee.Members.Count;
        int rank = (round.Committee.RankOf(self) - (decided.Ballot % seats) + seats) % seats;
        long waited = Math.Min(now.Since(round.DecidedAt), now.Since(round.DueSince!.Value));
        return waited >= rank * settings.AppendRankMicros;
    }
}
