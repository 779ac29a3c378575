using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Local.Consensus;

/// <summary>The fixed parameters of one round, and the routing of its messages.</summary>
internal sealed record RoundContext(Digest Swarm, Slot Slot, Committee Committee, MemberKey Self, AgreementMode Mode)
{
    private const int MinSizeForDirectCommit = 4;

    /// <summary>The phase in which a proposal counts as its proposer's vote.</summary>
    internal VotePhase FirstPhase => Mode == AgreementMode.SingleVote ? VotePhase.Commit : VotePhase.Prepare;

    /// <summary>Whether this member proposes in a ballot.</summary>
    internal bool ProposesIn(int ballot) => Committee.Proposer(ballot) == Self;

    /// <summary>Creates an unsigned vote of this member.</summary>
    internal SignedVote Draft(int ballot, VotePhase phase, Digest batch) =>
        new(Slot, ballot, phase, batch, Self, default);

    /// <summary>Requests a signature. The signed message returns as an input and is then sent.</summary>
    internal void Sign(PeerMessage draft, SignedVote vote, Outbox outbox) =>
        outbox.Add(new Effect.Sign(draft, Statement.Of(vote, Swarm)));

    /// <summary>Requests a signature for a ballot change.</summary>
    internal void Sign(PeerMessage.BallotChanged draft, Outbox outbox) =>
        outbox.Add(new Effect.Sign(draft, Statement.Of(draft.Change, Swarm)));

    /// <summary>Why a proposal is malformed or unjustified; null if it is valid.</summary>
    internal string? Validate(PeerMessage.Proposal proposal, MemberKey from, Digest digest)
    {
        bool formed = Committee.Proposer(proposal.Ballot) == from
            && proposal.Vote.Voter == from && proposal.Vote.IsSigned && proposal.Vote.Phase == FirstPhase
            && proposal.Vote.Slot == Slot && proposal.Vote.Ballot == proposal.Ballot && proposal.Vote.Batch == digest
            && proposal.Batch.Items.Count <= Batch.MaxItems;
        if (!formed)
        {
            return "a proposal that is malformed or not from the ballot's proposer";
        }

        if (proposal.Ballot == 0)
        {
            return null;
        }

        BallotChoice choice = BallotChoice.In(proposal, Committee, Mode);
        return choice.Kind == BallotChoiceKind.Free
            || (choice.Kind == BallotChoiceKind.Forced && choice.Batch == digest)
                ? null : "a proposal in a new ballot that its justification does not allow";
    }

    /// <summary>
    /// Whether a well-formed proposal was forced. Then f + 1 members prepared its batch, so a correct member validated
    /// it, and it is not validated again: the proposer and the receiver may have applied less of the log than that
    /// member.
    /// </summary>
    internal bool IsForced(PeerMessage.Proposal proposal) =>
        proposal.Ballot > 0
        && BallotChoice.In(proposal, Committee, Mode).Kind == BallotChoiceKind.Forced;

    /// <summary>
    /// Sends a message to the members that need it. A final-phase vote goes only to the proposer, which appends the
    /// decision to the log for all to read. If the entry does not appear, the vote is broadcast on resend.
    /// </summary>
    internal void Send(PeerMessage message, Outbox outbox)
    {
        if (message is PeerMessage.VoteCast cast && (Mode == AgreementMode.Collector || IsDirectCommit(cast)))
        {
            MemberKey proposer = Committee.Proposer(cast.Vote.Ballot);
            if (proposer != Self)
            {
                outbox.Send(proposer.Agent, message);
            }
        }
        else
        {
            Broadcast(message, outbox);
        }
    }

    /// <summary>
    /// Sends a message to the whole committee. Resends use this, because the first recipient may have lost the message,
    /// failed or equivocated.
    /// </summary>
    internal void Broadcast(PeerMessage message, Outbox outbox)
    {
        foreach (MemberKey member in Committee.Members)
        {
            if (member != Self)
            {
                outbox.Send(member.Agent, message);
            }
        }
    }

    // In a smaller committee, no member may be left to resend the commit if the proposer fails.
    private bool IsDirectCommit(PeerMessage.VoteCast cast) =>
        Committee.Members.Count >= MinSizeForDirectCommit && cast.Vote.Phase == VotePhase.Commit
        && cast.ProposerSignature.IsEmpty;
}
