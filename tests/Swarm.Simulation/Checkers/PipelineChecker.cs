using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// What an honest proposer opens of itself lies within the swarm's depth, and nothing of it is in an earlier slot that
/// it opened and that is not in the log yet.
/// </summary>
internal sealed class PipelineChecker(int depth)
{
    private readonly Dictionary<(MemberKey, int Bucket), List<PeerMessage.Proposal>> _opened = [];

    /// <summary>How many slots were opened while an earlier one of their proposer was.</summary>
    internal int Early { get; private set; }

    /// <summary>
    /// Looks at what an agent says, again and again and to everybody. What it signed and never said, because the ballot
    /// had changed meanwhile, is in no slot.
    /// </summary>
    /// <param name="from">The agent.</param>
    /// <param name="message">What it says.</param>
    /// <param name="next">The slot that a bucket decides next, as far as anybody has read.</param>
    internal string? OnSaid(SimProcess from, PeerMessage message, Func<int, Slot> next)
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
        return twice is null ? null : $"{from.Self} proposes in slot {slot} what is in {twice.Slot}, which is open";
    }
}
