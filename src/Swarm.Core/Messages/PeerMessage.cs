using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Messages;

/// <summary>
/// A message between agents. Messages only lead to proposals; only log entries change the replicated state.
/// </summary>
public closed record PeerMessage
{
    /// <summary>A heartbeat or its reply, which measures the round-trip time.</summary>
    /// <param name="Number">The sender's heartbeat number.</param>
    /// <param name="AppliedSequence">The last log entry that the sender has applied.</param>
    /// <param name="Echo">The number of the heartbeat that this one answers, or 0.</param>
    public sealed record Heartbeat(long Number, ulong AppliedSequence, long Echo) : PeerMessage;

    /// <summary>An observer's suspicion report, broadcast in a large swarm.</summary>
    /// <param name="Epoch">The sender's epoch.</param>
    /// <param name="Silent">
    /// All its silent subjects, sorted by name. Subjects that are not listed are reachable.
    /// </param>
    public sealed record Suspected(long Epoch, IReadOnlyList<AgentId> Silent) : PeerMessage
    {
        /// <summary>The number of the sender's last signed report, which this one replaces; 0 for none.</summary>
        public long Replaces { get; init; }
    }

    /// <summary>Signed reports and votes of any members, forwarded together over one link of the rings.</summary>
    /// <param name="Epoch">The view whose members signed them.</param>
    /// <param name="Reports">The suspicion reports.</param>
    /// <param name="Votes">The votes for the next view.</param>
    public sealed record MembershipNews(
        long Epoch, IReadOnlyList<SignedSuspicion> Reports, IReadOnlyList<ViewVote> Votes) : PeerMessage;

    /// <summary>A bid; see <see cref="Bid"/>.</summary>
    /// <param name="Bid">The bid.</param>
    /// <param name="IsPassedOver">
    /// Whether the proposer has ignored the bidder for too long, so that the bid goes to the whole committee.
    /// </param>
    public sealed record BidSubmitted(Bid Bid, bool IsPassedOver = false) : PeerMessage;

    /// <summary>The proposer's batch for a slot.</summary>
    /// <param name="Slot">The slot.</param>
    /// <param name="Ballot">The ballot.</param>
    /// <param name="Basis">The last log entry that the proposer had applied.</param>
    /// <param name="Batch">The proposed batch.</param>
    /// <param name="Vote">The proposer's own signed vote in the first phase.</param>
    /// <param name="Justification">A quorum of ballot changes; empty in ballot 0.</param>
    public sealed record Proposal(
        Slot Slot, int Ballot, ulong Basis, Batch Batch, SignedVote Vote, IReadOnlyList<BallotChange> Justification)
        : PeerMessage;

    /// <summary>A prepare or commit vote.</summary>
    /// <param name="Vote">The vote.</param>
    /// <param name="ProposerSignature">
    /// The proposer's signature on the batch, which exposes an equivocating proposer; empty in a commit that follows a
    /// prepare.
    /// </param>
    public sealed record VoteCast(SignedVote Vote, ReadOnlyMemory<byte> ProposerSignature) : PeerMessage
    {
        /// <summary>The proposer's vote that <see cref="ProposerSignature"/> signs.</summary>
        internal SignedVote ProposalOf(Committee committee) =>
            Vote with { Voter = committee.Proposer(Vote.Ballot), Signature = ProposerSignature };
    }

    /// <summary>The collector's proof that a quorum prepared a batch.</summary>
    /// <param name="Slot">The slot.</param>
    /// <param name="Ballot">The ballot.</param>
    /// <param name="Batch">The digest of the batch.</param>
    /// <param name="Prepares">A quorum of signed prepare votes.</param>
    public sealed record PreparesCollected(Slot Slot, int Ballot, Digest Batch, IReadOnlyList<SignedVote> Prepares)
        : PeerMessage
    {
        /// <summary>Whether a vote is a prepare for this slot, ballot and batch.</summary>
        public bool Contains(SignedVote vote) => vote.Phase == VotePhase.Prepare
            && vote.Slot == Slot && vote.Ballot == Ballot && vote.Batch == Batch;
    }

    /// <summary>The sender abandons a proposer and enters a later ballot.</summary>
    /// <param name="Change">Its ballot change.</param>
    /// <param name="Locked">
    /// The batch that it is locked on, which the next proposer may have to propose again; or null.
    /// </param>
    public sealed record BallotChanged(BallotChange Change, Batch? Locked) : PeerMessage;

    /// <summary>The sender's vote for the next view.</summary>
    public sealed record ViewProposed(ViewVote Vote) : PeerMessage;

    /// <summary>The sender's measured latencies, sent to the ring committee.</summary>
    /// <param name="Epoch">The view.</param>
    /// <param name="Indexes">The indexes of the measured members.</param>
    /// <param name="Micros">The one-way latency to each, in microseconds.</param>
    public sealed record LatencyReport(long Epoch, IReadOnlyList<int> Indexes, IReadOnlyList<int> Micros) : PeerMessage;

    /// <summary>The sender proposes rings for the view.</summary>
    public sealed record RingsProposed(RingProposal Rings) : PeerMessage;

    /// <summary>The sender's vote for rings.</summary>
    public sealed record RingsVoted(RingVote Vote) : PeerMessage;

    /// <summary>
    /// A data query that is gossiped over the rings. The connection authenticates only the last hop, not the content.
    /// </summary>
    /// <param name="Origin">The requesting member.</param>
    /// <param name="Number">Identifies the message among the origin's, so that it is forwarded only once.</param>
    /// <param name="Epoch">The view whose rings it follows.</param>
    /// <param name="Generation">The generation of those rings; negative to flood all links.</param>
    /// <param name="Payload">The query.</param>
    public sealed record Gossiped(MemberKey Origin, long Number, long Epoch, long Generation, DataQuery Payload)
        : PeerMessage;

    /// <summary>Asks whether the receiver holds some content.</summary>
    public sealed record DataQuery(DataRequest Request) : PeerMessage;

    /// <summary>The reply to a data query.</summary>
    /// <param name="Number">The request number.</param>
    /// <param name="Offer">The offer, or null if the sender does not hold the content.</param>
    public sealed record DataReply(long Number, DataOffer? Offer) : PeerMessage;
}
