using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Core.Verification;

/// <summary>
/// Verifies the signatures in a peer message, with the keys of its epoch, before the core sees it. Only votes and
/// forwarded suspicions are signed; bids, heartbeats and offers are authenticated by their connection.
/// </summary>
public sealed class PeerMessageVerifier(KeyTable keys, ISignatureVerifier signatures)
{
    /// <summary>Verifies a message.</summary>
    public PeerVerdict Check(AgentInput.Peer input) => input.Message switch
    {
        PeerMessage.Proposal proposal => Check(
            proposal.Slot, committee => Verify(input.From, committee, proposal)),
        PeerMessage.VoteCast cast => Check(
            cast.Vote.Slot, committee => Verify(input.From, committee, cast)),
        PeerMessage.PreparesCollected collected => Check(
            collected.Slot, committee => Verify(input.From, committee, collected)),
        PeerMessage.BallotChanged changed => Check(
            changed.Change.Slot, _ => changed.Change.Voter == input.From && Verify(changed.Change)),
        PeerMessage.ViewProposed cut => Check(input.From, cut),
        PeerMessage.RingsVoted voted => Check(input.From, voted.Vote),
        PeerMessage.MembershipNews news => news.Epoch > keys.Epoch ? PeerVerdict.Early
            : news.Epoch < keys.Epoch ? PeerVerdict.Late
            : Verify(news) ? PeerVerdict.Pass : PeerVerdict.Forged,
        _ => PeerVerdict.Pass,
    };

    // A correct member forwards only what it has verified, so one invalid item condemns the message. One item of each
    // kind for each member bounds the work.
    private bool Verify(PeerMessage.MembershipNews news) =>
        news.Reports.DistinctBy(report => report.Observer).Count() == news.Reports.Count
        && news.Votes.DistinctBy(vote => vote.Voter).Count() == news.Votes.Count
        && news.Reports.All(report => report.Silent.Count <= ObserverRings.Count
            && IsSignedBy(report.Observer, Statement.Of(report, news.Epoch, keys.Swarm), report.Signature))
        && news.Votes.All(vote => vote.Epoch == news.Epoch + 1
            && IsSignedBy(vote.Voter, Statement.Of(vote, keys.Swarm), vote.Signature));

    private bool IsSignedBy(MemberKey member, Digest statement, ReadOnlyMemory<byte> signature) =>
        keys.KeyOf(member, keys.Epoch) is { } key && signatures.Verify(new SignatureClaim(key, statement, signature));

    private PeerVerdict Check(Slot slot, Func<Committee, bool> verify) =>
        slot.Epoch > keys.Epoch ? PeerVerdict.Early
            : keys.CommitteeOf(slot) is not { } committee ? PeerVerdict.Late
            : verify(committee) ? PeerVerdict.Pass : PeerVerdict.Forged;

    private PeerVerdict Check(MemberKey from, RingVote vote) =>
        vote.Epoch > keys.Epoch ? PeerVerdict.Early
            : keys.KeyOf(from, vote.Epoch) is not { } key ? PeerVerdict.Late
            : vote.Voter == from
                && signatures.Verify(new SignatureClaim(key, Statement.Of(vote, keys.Swarm), vote.Signature))
                ? PeerVerdict.Pass : PeerVerdict.Forged;

    private PeerVerdict Check(MemberKey from, PeerMessage.ViewProposed cut)
    {
        ViewVote vote = cut.Vote;
        if (vote.Epoch != keys.Epoch + 1)
        {
            return vote.Epoch > keys.Epoch ? PeerVerdict.Early : PeerVerdict.Late;
        }

        if (keys.NewestKeyOf(from) is not { } key)
        {
            return PeerVerdict.Late;
        }

        return vote.Voter == from
            && signatures.Verify(new SignatureClaim(key, Statement.Of(vote, keys.Swarm), vote.Signature))
            ? PeerVerdict.Pass : PeerVerdict.Forged;
    }

    private bool Verify(MemberKey from, Committee committee, PeerMessage.Proposal proposal) =>
        proposal.Vote.Voter == from
        && proposal.Vote.Slot == proposal.Slot
        && proposal.Justification.Count <= committee.Members.Count
        && Verify(proposal.Vote)
        && proposal.Justification.All(change => change.Slot == proposal.Slot && Verify(change));

    // An unsigned prepare is authenticated by its connection. It includes the proposer's signature, which exposes
    // equivocation.
    private bool Verify(MemberKey from, Committee committee, PeerMessage.VoteCast cast)
    {
        SignedVote vote = cast.Vote;
        bool own = vote.Voter == from
            && (vote.Signature.IsEmpty ? vote.Phase == VotePhase.Prepare : Verify(vote));
        return own && (cast.ProposerSignature.IsEmpty || Verify(cast.ProposalOf(committee)));
    }

    private bool Verify(MemberKey from, Committee committee, PeerMessage.PreparesCollected collected) =>
        committee.Proposer(collected.Ballot) == from
        && collected.Prepares.Count <= committee.Quorum.Size
        && collected.Prepares.All(vote => collected.Contains(vote) && Verify(vote));

    private bool Verify(SignedVote vote) =>
        keys.KeyOf(vote.Voter, vote.Slot.Epoch) is { } key
            && signatures.Verify(new SignatureClaim(key, Statement.Of(vote, keys.Swarm), vote.Signature));

    private bool Verify(BallotChange change) =>
        keys.KeyOf(change.Voter, change.Slot.Epoch) is { } key
            && signatures.Verify(new SignatureClaim(key, Statement.Of(change, keys.Swarm), change.Signature));
}
