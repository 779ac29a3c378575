using Google.Protobuf;
using Swarm.Core.Messages;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Kind = Swarm.Protocol.V1.PeerEnvelope.KindOneofCase;
using Raw = Swarm.Protocol.V1.PeerEnvelope.Types;
using MessageCase = Swarm.Core.Messages.PeerMessage;
using SignedVote = Swarm.Core.Messages.SignedVote;
using VotePhase = Swarm.Core.Messages.VotePhase;

namespace Swarm.Agent.Wire;

/// <summary>
/// Encodes and decodes peer messages (proto/swarm/v1/peer.proto). An envelope is never modified after creation, so it
/// can be sent to many peers.
/// </summary>
internal static class PeerCodec
{
    internal static PeerEnvelope Encode(PeerMessage message) => message switch
    {
        MessageCase.Heartbeat beat => new PeerEnvelope
        {
            Heartbeat = new Raw.Heartbeat { Number = beat.Number, Folded = beat.AppliedSequence, Echo = beat.Echo },
        },
        MessageCase.Suspected suspected => new PeerEnvelope { Suspected = Write(suspected) },
        MessageCase.MembershipNews news => new PeerEnvelope { MembershipNews = Write(news) },
        MessageCase.BidSubmitted made => new PeerEnvelope { Bid = BidCodec.Write(made) },
        MessageCase.Proposal proposal => new PeerEnvelope { Proposal = Write(proposal) },
        MessageCase.VoteCast cast => new PeerEnvelope
        {
            Vote = new Raw.VoteCast
            {
                Vote = ConsensusCodec.Write(cast.Vote),
                Proposed = UnsafeByteOperations.UnsafeWrap(cast.ProposerSignature),
            },
        },
        MessageCase.PreparesCollected collected => new PeerEnvelope { PreparesCollected = Write(collected) },
        MessageCase.BallotChanged changed => new PeerEnvelope { BallotChanged = Write(changed) },
        MessageCase.ViewProposed cut => new PeerEnvelope
        {
            CutProposed = new Raw.CutProposed { Vote = MembershipCodec.Write(cut.Vote) },
        },
        MessageCase.LatencyReport report => new PeerEnvelope { LatenciesTold = RingCodec.Write(report) },
        MessageCase.RingsProposed proposed => new PeerEnvelope { RingsProposed = RingCodec.Write(proposed.Rings) },
        MessageCase.RingsVoted voted => new PeerEnvelope { RingsVoted = RingCodec.Write(voted.Vote) },
        MessageCase.Gossiped passed => new PeerEnvelope { Passed = RingCodec.Write(passed) },
        MessageCase.DataQuery needed => new PeerEnvelope { Needed = DataCodec.Write(needed.Request) },
        MessageCase.DataReply offered => new PeerEnvelope
        {
            Offered = new Raw.Offered
            {
                Number = offered.Number,
                Offer = offered.Offer is null ? null : DataCodec.Write(offered.Offer),
            },
        },
    };

    /// <summary>Decodes an envelope.</summary>
    /// <exception cref="FormatException">Its message is of an unknown kind, or invalid.</exception>
    internal static PeerMessage Decode(PeerEnvelope envelope) => envelope.KindCase switch
    {
        Kind.Heartbeat => new MessageCase.Heartbeat(
            WireCheck.NonNegative(envelope.Heartbeat.Number, "a heartbeat's number"),
            envelope.Heartbeat.Folded,
            WireCheck.NonNegative(envelope.Heartbeat.Echo, "a heartbeat's echo")),
        Kind.Suspected => new MessageCase.Suspected(
            WireCheck.NonNegative(envelope.Suspected.Epoch, "an epoch"),
            [.. envelope.Suspected.Silent.Select(AgentId.Parse)])
        {
            Replaces = WireCheck.NonNegative(envelope.Suspected.Replaces, "a report's number"),
        },
        Kind.MembershipNews => new MessageCase.MembershipNews(
            WireCheck.NonNegative(envelope.MembershipNews.Epoch, "an epoch"),
            [.. envelope.MembershipNews.Reports.Select(Read)],
            [.. envelope.MembershipNews.Votes.Select(MembershipCodec.Read)]),
        Kind.Bid => BidCodec.Read(envelope.Bid),
        Kind.Proposal => Read(envelope.Proposal),
        Kind.Vote => new MessageCase.VoteCast(
            ConsensusCodec.Read(envelope.Vote.Vote), WireCheck.Signature(envelope.Vote.Proposed)),
        Kind.PreparesCollected => Read(envelope.PreparesCollected),
        Kind.BallotChanged => new MessageCase.BallotChanged(
            ConsensusCodec.Read(envelope.BallotChanged.Change),
            envelope.BallotChanged.Locked is { } locked ? BatchCodec.Read(locked) : null),
        Kind.CutProposed => new MessageCase.ViewProposed(MembershipCodec.Read(envelope.CutProposed.Vote)),
        Kind.LatenciesTold => RingCodec.Read(envelope.LatenciesTold),
        Kind.RingsProposed => new MessageCase.RingsProposed(RingCodec.Read(envelope.RingsProposed)),
        Kind.RingsVoted => new MessageCase.RingsVoted(RingCodec.Read(envelope.RingsVoted)),
        Kind.Passed => RingCodec.Read(envelope.Passed),
        Kind.Needed => new MessageCase.DataQuery(DataCodec.Read(envelope.Needed)),
        Kind.Offered => new MessageCase.DataReply(
            WireCheck.NonNegative(envelope.Offered.Number, "a data request's number"),
            envelope.Offered.Offer is { } offer ? DataCodec.Read(offer) : null),
        _ => throw new FormatException("a peer's message is of a kind that this version does not know"),
    };

    private static Raw.Suspected Write(MessageCase.Suspected suspected)
    {
        Raw.Suspected wire = new() { Epoch = suspected.Epoch, Replaces = suspected.Replaces };
        wire.Silent.AddRange(suspected.Silent.Select(agent => agent.Text));
        return wire;
    }

    private static Raw.MembershipNews Write(MessageCase.MembershipNews news) => new()
    {
        Epoch = news.Epoch,
        Reports = { news.Reports.Select(Write) },
        Votes = { news.Votes.Select(MembershipCodec.Write) },
    };

    private static Raw.SignedSuspicion Write(SignedSuspicion report) => new()
    {
        Observer = MembershipCodec.Write(report.Observer),
        Number = report.Number,
        Silent = { report.Silent.Select(agent => agent.Text) },
        Signature = UnsafeByteOperations.UnsafeWrap(report.Signature),
    };

    private static SignedSuspicion Read(Raw.SignedSuspicion wire) => new(
        MembershipCodec.Read(wire.Observer),
        WireCheck.NonNegative(wire.Number, "a report's number"),
        [.. wire.Silent.Select(AgentId.Parse)],
        WireCheck.Signature(wire.Signature));

    private static Raw.Proposal Write(MessageCase.Proposal proposal)
    {
        Raw.Proposal wire = new()
        {
            Slot = ConsensusCodec.Write(proposal.Slot),
            Ballot = proposal.Ballot,
            Basis = proposal.Basis,
            Batch = BatchCodec.Write(proposal.Batch),
            Vote = ConsensusCodec.Write(proposal.Vote),
        };
        wire.Justification.AddRange(proposal.Justification.Select(ConsensusCodec.Write));
        return wire;
    }

    private static MessageCase.Proposal Read(Raw.Proposal wire) => new(
        ConsensusCodec.Read(wire.Slot),
        ConsensusCodec.ReadBallot(wire.Ballot),
        wire.Basis,
        BatchCodec.Read(wire.Batch),
        ConsensusCodec.Read(wire.Vote),
        [.. wire.Justification.Select(ConsensusCodec.Read)]);

    private static Raw.PreparesCollected Write(MessageCase.PreparesCollected collected)
    {
        Raw.PreparesCollected wire = new()
        {
            Slot = ConsensusCodec.Write(collected.Slot),
            Ballot = collected.Ballot,
            Batch = ModelCodec.Encode(collected.Batch),
        };
        foreach (SignedVote vote in collected.Prepares)
        {
            Invariant.That(collected.Contains(vote), "collected prepares match their slot, ballot and batch");
            wire.Prepares.Add(ConsensusCodec.WritePart(vote));
        }

        return wire;
    }

    private static MessageCase.PreparesCollected Read(Raw.PreparesCollected wire)
    {
        SignedVote common = new(
            ConsensusCodec.Read(wire.Slot),
            ConsensusCodec.ReadBallot(wire.Ballot),
            VotePhase.Prepare,
            ModelCodec.Decode(wire.Batch),
            default,
            default);
        return new MessageCase.PreparesCollected(
            common.Slot,
            common.Ballot,
            common.Batch,
            [.. wire.Prepares.Select(part => ConsensusCodec.ReadPart(part, common))]);
    }

    private static Raw.BallotChanged Write(MessageCase.BallotChanged changed) => new()
    {
        Change = ConsensusCodec.Write(changed.Change),
        Locked = changed.Locked is null ? null : BatchCodec.Write(changed.Locked),
    };
}
