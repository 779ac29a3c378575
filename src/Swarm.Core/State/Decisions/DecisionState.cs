using Swarm.Core.Messages;
using Swarm.Core.State.Membership;
using Swarm.Core.Views;

namespace Swarm.Core.State.Decisions;

/// <summary>
/// The part of the replicated state that tracks the next slot of each bucket in the current view. The first valid
/// decision consumes the slot, whatever its batch contains.
/// </summary>
internal sealed partial class DecisionState
{
    private CommitteeCache _committees = new(default, MemberView.None, 0, false);
    private Digest _swarm;
    private long[] _next = [0];
    private int[] _ineffective = [0];

    internal Committee CommitteeOf(int bucket) => _committees.Of(bucket);

    /// <summary>The committee of a slot of the current view, in the order of its proposers.</summary>
    internal Committee CommitteeOf(Slot slot) => _committees.Of(slot)!;

    /// <summary>The slot that a bucket decides next.</summary>
    internal Slot NextSlot(int bucket) => new(_committees.View.Epoch, bucket, _next[bucket]);

    /// <summary>The number of consecutive ballot-0 decisions in a bucket that had no effect.</summary>
    internal int IneffectiveCount(int bucket) => _ineffective[bucket];

    /// <summary>Starts a new view. The slots of the previous view become invalid.</summary>
    internal void Reset(MembershipState views)
    {
        _swarm = views.Swarm;
        _committees = new CommitteeCache(views.Swarm, views.View, views.Rules.Seats, views.RotatesProposers);
        _next = new long[views.View.Buckets];
        _ineffective = new int[views.View.Buckets];
    }

    /// <summary>Applies a decision whose signatures were verified.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Apply(LogEntry.Assigned assigned)
    {
        Slot slot = assigned.Slot;

        // Agents of an older protocol do not decode a batch's proposer, so it must not affect validity for them.
        Batch batch = _committees.Rotates ? assigned.Batch : assigned.Batch with { Proposer = default };
        string? problem = ValidateSlot(slot) ?? assigned.Certificate.Validate(
            slot, batch.DigestIn(_swarm, slot), CommitteeOf(slot.Bucket));

        // An invalid decision may name a bucket that does not exist.
        if (problem is null)
        {
            _next[slot.Bucket]++;
        }

        return problem;
    }

    /// <summary>Records whether an applied decision had any effect.</summary>
    internal void RecordEffect(LogEntry.Assigned decided, bool hadEffect)
    {
        if (_committees.Rotates && decided.Slot.EndsTerm)
        {
            _ineffective[decided.Slot.Bucket] = 0;
        }
        else if (decided.Certificate.Ballot == 0)
        {
            _ineffective[decided.Slot.Bucket] = hadEffect ? 0 : _ineffective[decided.Slot.Bucket] + 1;
        }
    }

    /// <summary>Why a slot cannot be decided now; null if it can.</summary>
    internal string? ValidateSlot(Slot slot)
    {
        if (_committees.Of(slot) is null)
        {
            return $"slot {slot} does not belong to view {_committees.View.Epoch}";
        }

        return slot.Number == _next[slot.Bucket] ? null : $"slot {slot} is not the next, {_next[slot.Bucket]}";
    }
}
