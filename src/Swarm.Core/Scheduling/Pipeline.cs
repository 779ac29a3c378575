using Swarm.Core.Consensus;

namespace Swarm.Core.Scheduling;

/// <summary>
/// Which slots of a bucket are under way at a time: the next may be opened before those before it are in the log, as
/// far as the swarm's depth allows. Nothing is proposed in two of them.
/// </summary>
/// <remarks>
/// A decision waits for all before it, so none of those may be left open: once something is under way in a later slot,
/// everybody who knows of it expects the earlier ones to be decided, whether or not there is work for them. An empty
/// batch will do.
/// </remarks>
internal sealed class Pipeline(CoreSettings settings, LogFold fold, ConsensusReplica consensus)
{
    private readonly Dictionary<int, Instant> _proposedAt = [];

    /// <summary>Makes a batch of what is ready and not in other open slots; null when nothing can be given away yet.
    /// </summary>
    internal delegate Batch? Maker(int bucket, IReadOnlyDictionary<ActivityId, BatchItem> open);

    /// <summary>Begins anew in a new view.</summary>
    internal void Reset() => _proposedAt.Clear();

    /// <summary>Proposes in those slots of a bucket in which it is this member's turn.</summary>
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

    // What others wait for, or was opened for something that is over by now, ends with an empty batch if there is
    // nothing else.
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
