using Swarm.Core.Consensus;

namespace Swarm.Core.Scheduling;

/// <summary>
/// Pipelines a bucket's slots: the next may be opened before earlier ones are in the log, up to the swarm's depth. No
/// activity is proposed in two of them.
/// </summary>
/// <remarks>
/// Decisions are applied in order, so no earlier slot may stay open. Once a later slot is in progress, every member
/// that knows of it expects the earlier ones to be decided, with an empty batch if there is no work.
/// </remarks>
internal sealed class Pipeline(CoreSettings settings, LogFold fold, ConsensusReplica consensus)
{
    private readonly Dictionary<int, Instant> _proposedAt = [];

    /// <summary>
    /// Builds a batch from ready work that is not in other open slots; null if nothing can be assigned yet.
    /// </summary>
    internal delegate Batch? Maker(int bucket, IReadOnlyDictionary<ActivityId, BatchItem> open);

    internal void Reset() => _proposedAt.Clear();

    /// <summary>Proposes in the bucket's slots in which this member is the proposer.</summary>
    internal void Propose(int bucket, Maker make, Instant now, Outbox outbox)
    {
        Slot next = fold.NextSlot(bucket);
        long last = consensus.OpenIn(bucket).LastOrDefault(round => round.IsUnderWay)?.Slot.Number ?? -1;
        for (Slot slot = next; slot.Number < next.Number + fold.Views.Rules.Depth; slot = slot.Next)
        {
            if (consensus.Find(slot) is not { } round)
            {
                return;
            }

            bool isAwaited = slot.Number < last;
            Expect(round, isAwaited, now);
            if (round.IsMyTurn && (isAwaited || round.Ballot > 0 || slot == next || IsTime(bucket, now)))
            {
                consensus.Propose(round, () => MakeBatch(round, isAwaited, make), now, outbox);
                if (round.HasProposed)
                {
                    _proposedAt[bucket] = now;
                }
            }

            if (!round.IsUnderWay && !isAwaited)
            {
                return;
            }
        }
    }

    private bool IsTime(int bucket, Instant now) =>
        !_proposedAt.TryGetValue(bucket, out Instant last) || now.Since(last) >= settings.SlotPaceMicros;

    private void Expect(Round round, bool isAwaited, Instant now)
    {
        int bucket = round.Slot.Bucket;
        if (isAwaited || (round.Slot == fold.NextSlot(bucket) && fold.Ledger.OverdueIn(bucket).Any()))
        {
            round.Expect(now);
        }
        else if (!fold.Ledger.Ready.HasAdmittedIn(bucket))
        {
            round.Relax();
        }
    }

    // A slot that later slots wait for, or whose work has gone, is closed with an empty batch if there is nothing to
    // assign.
    private Batch? MakeBatch(Round round, bool isAwaited, Maker make)
    {
        int bucket = round.Slot.Bucket;
        Dictionary<ActivityId, BatchItem> open = OpenBeside(round);
        BatchItem[] overdue =
        [
            .. fold.Ledger.OverdueIn(bucket).Where(item => !open.ContainsKey(item.Activity)).Take(Batch.MaxItems),
        ];
        if (overdue.Length > 0)
        {
            return new Batch(overdue);
        }

        bool isAnythingLeft = fold.Ledger.Ready.AdmittedIn(bucket).Any(ready => !open.ContainsKey(ready.Activity));
        Batch? made = isAnythingLeft ? make(bucket, open) : null;
        return made ?? (isAwaited || (round.Ballot > 0 && !isAnythingLeft) ? new Batch([]) : null);
    }

    private Dictionary<ActivityId, BatchItem> OpenBeside(Round round)
    {
        Dictionary<ActivityId, BatchItem> open = [];
        foreach (Round other in consensus.OpenIn(round.Slot.Bucket).Where(other => other != round))
        {
            foreach (BatchItem item in other.Possible.SelectMany(batch => batch.Items))
            {
                open[item.Activity] = item;
            }
        }

        return open;
    }
}
