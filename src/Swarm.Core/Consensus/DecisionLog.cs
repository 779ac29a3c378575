using Swarm.Core.Membership;
using Swarm.Core.Scheduling;

namespace Swarm.Core.Consensus;

/// <summary>
/// The part of the replicated state that tracks the next slot of each bucket in the current view. The first valid
/// decision consumes the slot, whatever its batch contains.
/// </summary>
internal sealed class DecisionLog
{
    private CommitteeTable _committees = new(default, MemberView.None, 0);
    private Digest _swarm;
    private long[] _next = [0];
    private int[] _empty = [0];

    internal Committee CommitteeOf(int bucket) => _committees.Of(bucket);

    /// <summary>The slot that a bucket decides next.</summary>
    internal Slot NextSlot(int bucket) => new(_committees.View.Epoch, bucket, _next[bucket]);

    /// <summary>The number of consecutive ballot-0 decisions in a bucket that had no effect.</summary>
    internal int EmptyIn(int bucket) => _empty[bucket];

    /// <summary>Starts a new view. The slots of the previous view become invalid.</summary>
    internal void Use(ViewLog views)
    {
        _swarm = views.Swarm;
        _committees = new CommitteeTable(views.Swarm, views.View, views.Rules.Seats);
        _next = new long[views.View.Buckets];
        _empty = new int[views.View.Buckets];
    }

    /// <summary>Applies a decision whose signatures were verified.</summary>
    /// <returns>Why it is ignored, or null.</returns>
    internal string? Apply(PoolEvent.Assigned assigned)
    {
        Slot slot = assigned.Slot;
        string? problem = PlaceProblemOf(slot) ?? assigned.Certificate.ProblemFor(
            slot, assigned.Batch.DigestIn(_swarm, slot), CommitteeOf(slot.Bucket));

        // An invalid decision may name a bucket that does not exist.
        if (problem is null)
        {
            _next[slot.Bucket]++;
        }

        return problem;
    }

    /// <summary>Records whether an applied decision had any effect.</summary>
    internal void Count(PoolEvent.Assigned decided, bool isOfUse)
    {
        if (decided.Certificate.Ballot == 0)
        {
            _empty[decided.Slot.Bucket] = isOfUse ? 0 : _empty[decided.Slot.Bucket] + 1;
        }
    }

    /// <summary>Why a slot cannot be decided now; null if it can.</summary>
    internal string? PlaceProblemOf(Slot slot)
    {
        if (_committees.Of(slot) is null)
        {
            return $"slot {slot} does not belong to view {_committees.View.Epoch}";
        }

        return slot.Number == _next[slot.Bucket] ? null : $"slot {slot} is not the next, {_next[slot.Bucket]}";
    }
}
