using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks that an honest proposer opens slots only within the pipeline depth, and never proposes an attempt that is in
/// one of its earlier open slots.
/// </summary>
internal sealed class PipelineChecker(int depth)
{
    private readonly Dictionary<(MemberKey, int Bucket), List<PeerMessage.Proposal>> _opened = [];

    /// <summary>The number of slots opened while an earlier slot of the same proposer was open.</summary>
    internal int Early { get; private set; }

    /// <summary>
    /// Checks a sent message, including repeats. A proposal that was signed but never sent, because the ballot changed,
    /// does not count.
    /// </summary>
    /// <param name="from">The sender.</param>
    /// <param name="message">The message.</param>
    /// <param name="next">Gives a bucket's next slot, as of the furthest reader.</param>
    internal string? OnSent(SimProcess from, PeerMessage message, Func<int, Slot> next)
    {
        if (message is not PeerMessage.Proposal { Ballot: 0 } proposal)
        {
            return null;
        }

        Slot slot = proposal.Slot;
        Slot first = next(slot.Bucket);
        if (slot.Epoch == first.Epoch && slot.Number >= first.Number + depth)
        {
            return $"{from.Self} opens slot {slot}, {depth} deep, while {first} is next";
        }

        if (!_opened.TryGetValue((from.Self, slot.Bucket), out List<PeerMessage.Proposal>? opened))
        {
            _opened[(from.Self, slot.Bucket)] = opened = [];
        }

        if (opened.Exists(earlier => earlier.Slot == slot))
        {
            return null;
        }

        opened.RemoveAll(earlier => earlier.Slot.Epoch != first.Epoch || earlier.Slot.Number < first.Number);
        Early += opened.Exists(earlier => earlier.Slot.Epoch == slot.Epoch) ? 1 : 0;
        PeerMessage.Proposal? twice = opened.Find(earlier =>
            earlier.Slot.Epoch == slot.Epoch && earlier.Slot.Number < slot.Number
            && earlier.Batch.Items.Any(item => proposal.Batch.Items.Any(
                other => other.Activity == item.Activity && other.Attempt == item.Attempt)));
        opened.Add(proposal);
        return twice is null
            ? null : $"{from.Self} proposes in slot {slot} an attempt that is in the open slot {twice.Slot}";
    }
}
