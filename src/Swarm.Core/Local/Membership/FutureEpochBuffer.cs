using Swarm.Core.Messages;

namespace Swarm.Core.Local.Membership;

/// <summary>A bounded buffer for peer messages about a view that this agent has not yet read from the log.</summary>
internal sealed class FutureEpochBuffer
{
    private const int Capacity = 1024;

    // An agent that is further behind relies on resends after it has caught up.
    private const int MaxEpochsAhead = 8;

    private readonly Queue<AgentInput.Peer> _messages = new();

    /// <summary>The number of messages that did not fit or were too far ahead.</summary>
    internal long Dropped { get; private set; }

    /// <summary>The epoch that a message between members belongs to.</summary>
    internal static long EpochOf(PeerMessage message) => message switch
    {
        PeerMessage.BidSubmitted made => made.Bid.Epoch,
        PeerMessage.Proposal proposal => proposal.Slot.Epoch,
        PeerMessage.VoteCast cast => cast.Vote.Slot.Epoch,
        PeerMessage.PreparesCollected collected => collected.Slot.Epoch,
        PeerMessage.BallotChanged changed => changed.Change.Slot.Epoch,
        PeerMessage.LatencyReport told => told.Epoch,
        PeerMessage.RingsProposed proposed => proposed.Rings.Epoch,
        PeerMessage.RingsVoted voted => voted.Vote.Epoch,
        _ => throw Invariant.Unreachable(message),
    };

    /// <summary>
    /// Buffers a message for one of the next views if there is space. The protocol resends dropped messages.
    /// </summary>
    internal void Add(AgentInput.Peer input, long epoch)
    {
        if (_messages.Count < Capacity && EpochOf(input.Message) <= epoch + MaxEpochsAhead)
        {
            _messages.Enqueue(input);
        }
        else
        {
            Dropped++;
        }
    }

    /// <summary>Empties the buffer and returns the messages for this epoch or later.</summary>
    internal IReadOnlyList<AgentInput.Peer> TakeFrom(long epoch)
    {
        AgentInput.Peer[] messages = [.. _messages.Where(input => EpochOf(input.Message) >= epoch)];
        _messages.Clear();
        return messages;
    }
}
