using Swarm.Core.Local.Consensus;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State;
using Swarm.Core.State.Decisions;

namespace Swarm.Core.Local.Scheduling;

/// <summary>
/// Keeps this member's batches within its allowance (<see cref="ProposerShares"/>), whichever of its open proposals are
/// decided, so that it is never reported.
/// </summary>
internal sealed class OwnShare(ReplicatedState state)
{
    // The most that this member gave itself in any ballot of each open slot.
    private readonly List<(Slot Slot, int Charged)> _open = [];

    internal void Reset() => _open.Clear();

    /// <summary>Removes the self-assignments beyond the allowance from a batch that is about to be proposed.</summary>
    internal Batch Trim(Batch batch, Round round)
    {
        MemberKey self = round.Context.Self;
        if (!state.Views.RotatesProposers || !ProposerShares.AppliesTo(round.Committee, round.Ballot))
        {
            return batch;
        }

        long left = Remaining(round);
        int charged = 0;
        List<BatchItem> kept = new(batch.Items.Count);
        foreach (BatchItem item in batch.Items)
        {
            bool isCharged = state.IsChargedTo(self, item);
            if (!isCharged || charged < left)
            {
                charged += isCharged ? 1 : 0;
                kept.Add(item);
            }
        }

        if (charged > 0)
        {
            int earlier = _open.Find(open => open.Slot == round.Slot).Charged;
            _open.RemoveAll(open => open.Slot == round.Slot);
            _open.Add((round.Slot, Math.Max(earlier, charged)));
        }

        return kept.Count == batch.Items.Count ? batch : batch with { Items = kept };
    }

    private long Remaining(Round round)
    {
        (Slot slot, MemberKey self) = (round.Slot, round.Context.Self);
        Slot next = state.NextSlot(slot.Bucket);
        _open.RemoveAll(open => open.Slot.Number < state.NextSlot(open.Slot.Bucket).Number);
        (long promised, long last) = (0, slot.Number);
        foreach ((Slot other, int charged) in _open)
        {
            if (other.Bucket == slot.Bucket && other != slot)
            {
                (promised, last) = (promised + charged, Math.Max(last, other.Number));
            }
        }

        // The open slots span at most two terms.
        bool isAfterOwnTerm = state.CommitteeOf(next).Proposer(0) == self
            && state.CommitteeOf(slot with { Number = last }).Proposer(0) != self;
        return state.ProposerShares.Allowance(
            slot.Bucket, round.Committee, state.View.Find(self.Agent)!, keepsCredit: !isAfterOwnTerm) - promised;
    }
}
