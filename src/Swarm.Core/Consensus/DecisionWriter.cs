using Swarm.Core.Membership;

namespace Swarm.Core.Consensus;

/// <summary>
/// Appends decisions to the log, in slot order per bucket because an out-of-order decision is ignored. The proposer
/// appends at once. The other members append after a delay by rank, if the entry has not appeared.
/// </summary>
internal sealed class DecisionWriter(
    CoreSettings settings, LogFold fold, ConsensusReplica consensus, AppendTable appends)
{
    /// <summary>Appends the decisions that are due.</summary>
    internal void Write(MemberKey self, Instant now, Outbox outbox)
    {
        foreach (int bucket in consensus.Seats)
        {
            Slot due = fold.NextSlot(bucket);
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
        bool isInTurn = round.Slot == fold.NextSlot(round.Slot.Bucket);
        if ((isInTurn || !round.IsWritten) && IsDue(round, decided, self, now))
        {
            round.IsWritten = true;
            appends.TryAppend(key, new PoolEvent.Assigned(round.Slot, batch, decided), now, outbox);
        }

        return appends.IsUnderWay(key, now);
    }

    private bool IsDue(Round round, Certificate decided, MemberKey self, Instant now)
    {
        int seats = round.Committee.Members.Count;
        int rank = (round.Committee.RankOf(self) - (decided.Ballot % seats) + seats) % seats;
        long waited = Math.Min(now.Since(round.DecidedAt), now.Since(round.DueSince!.Value));
        return waited >= rank * settings.AppendRankMicros;
    }
}
