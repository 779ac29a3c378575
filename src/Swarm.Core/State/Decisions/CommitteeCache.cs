using Swarm.Core.Messages;
using Swarm.Core.Views;

namespace Swarm.Core.State.Decisions;

/// <summary>The committees of a view, computed on first use.</summary>
internal sealed class CommitteeCache(Digest swarm, MemberView view, int seats, bool rotates)
{
    private readonly Committee?[] _committees = new Committee?[view.Buckets];

    internal MemberView View => view;

    /// <summary>Whether the first proposer changes from term to term.</summary>
    internal bool Rotates => rotates;

    internal Committee Of(int bucket) => _committees[bucket] ??= Committee.Of(swarm, view, bucket, seats);

    /// <summary>
    /// The committee that decides a slot, in the order of its proposers; null if the slot belongs to another view.
    /// </summary>
    internal Committee? Of(Slot slot) =>
        slot.Epoch == view.Epoch && (uint)slot.Bucket < (uint)view.Buckets ? Ranked(slot) : null;

    private Committee Ranked(Slot slot) =>
        rotates ? Of(slot.Bucket).InTermOf(slot.Epoch, slot.Number) : Of(slot.Bucket);
}
