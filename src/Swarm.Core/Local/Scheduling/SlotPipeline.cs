using Swarm.Core.Local.Consensus;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.State;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Pipelines a bucket's slots: the next may be opened before earlier ones are in the log, up to the swarm's depth. No
/// activity is proposed in two of them.
/// </summary>
/// <remarks>
/// Decisions are applied in order, so no earlier slot may stay open. Once a later slot is in progress, every member
/// that knows of it expects the earlier ones to be decided, with an empty batch if there is no work.
/// </remarks>
internal sealed class SlotPipeline(CoreSettings settings, ReplicatedState state, ConsensusReplica consensus)
{
    private readonly Dictionary<int, Instant> _proposedAt = [];
    private readonly OwnShare _share = new(state);

    /// <summary>
    /// Builds a batch from ready work that is not in other open slots; null if nothing can be assigned yet.
    /// </summary>
    internal delegate Batch? BatchFactory(int bucket, IReadOnlyDictionary<ActivityId, BatchItem> open);

    internal void Reset()
    {
        _proposedAt.Clear();
        _share.Reset();
    }

    /// <summary>Proposes in the bucket's slots in which this member is the proposer.</summary>
    internal void Propose(int bucket, BatchFactory make, Instant now, Outbox outbox)
    {
        Slot next = state.NextSlot(bucket);
        long last = consensus.OpenIn(bucket).LastOrDefault(round => round.IsInProgress)?.Slot.Number ?? -1;
        for (Slot slot = next; slot.Number < next.Number + state.Views.Rules.Depth; slot = slot.Next)
        {
            if (consensus.Find(slot) is not { } round)
            {
                return;
            }

            bool isAwaited = slot.Number < last;
            UpdateTimer(round, isAwaited, now);
            if (round.IsMyTurn && (isAwaited || round.Ballot > 0 || slot == next || IsPaceElapsed(bucket, now)))
            {
                consensus.Propose(round, () => MakeBatch(round, isAwaited, make, now, outbox), now, outbox);
                if (round.HasProposed)
                {
                    _proposedAt[bucket] = now;
                }
            }

            if (!round.IsInProgress && !isAwaited)
            {
                return;
            }
        }
    }

    private bool IsPaceElapsed(int bucket, Instant now) =>
        !_proposedAt.TryGetValue(bucket, out Instant last) || now.Since(last) >= settings.SlotPaceMicros;

    private void UpdateTimer(Round round, bool isAwaited, Instant now)
    {
        int bucket = round.Slot.Bucket;
        if (isAwaited || (round.Slot == state.NextSlot(bucket) && state.Ledger.OverdueIn(bucket).Any()))
        {
            round.StartTimer(now);
        }
        else if (!state.Ledger.Ready.HasAdmittedIn(bucket))
        {
            round.StopTimerIfIdle();
        }
    }

    // A slot that later slots wait for, or whose work has gone, is closed with an empty batch if there is nothing to
    // assign.
    private Batch? MakeBatch(Round round, bool isAwaited, BatchFactory make, Instant now, Outbox outbox)
    {
        int bucket = round.Slot.Bucket;
        Dictionary<ActivityId, BatchItem> open = ItemsInOtherSlots(round);
        BatchItem[] overdue =
        [
            .. state.Ledger.OverdueIn(bucket).Where(item => !open.ContainsKey(item.Activity)).Take(Batch.MaxItems),
        ];
        if (overdue.Length > 0)
        {
            return new Batch(overdue);
        }

        bool isAnythingLeft = state.Ledger.Ready.AdmittedIn(bucket).Any(ready => !open.ContainsKey(ready.Activity));
        Batch? made = isAnythingLeft && make(bucket, open) is { } built ? _share.Trim(built, round) : null;
        if (made is { Items.Count: 0 } && !isAwaited)
        {
            // The work is best placed here, and this member may not assign it. The next proposer may. Bids follow only
            // the ballot of the next slot, so a later slot waits until it is that.
            if (round.Slot == state.NextSlot(bucket))
            {
                round.ChangeBallot(round.Ballot + 1, now, outbox);
            }

            return null;
        }

        return made ?? (isAwaited || (round.Ballot > 0 && !isAnythingLeft) ? new Batch([]) : null);
    }

    private Dictionary<ActivityId, BatchItem> ItemsInOtherSlots(Round round)
    {
        Dictionary<ActivityId, BatchItem> open = [];
        foreach (Round other in consensus.OpenIn(round.Slot.Bucket).Where(other => other != round))
        {
            foreach (BatchItem item in other.PreparedBatches.SelectMany(batch => batch.Items))
            {
                open[item.Activity] = item;
            }
        }

        return open;
    }
}
