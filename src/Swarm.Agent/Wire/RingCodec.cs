using Google.Protobuf;
using Swarm.Core;
using Swarm.Core.Overlay;
using Swarm.Protocol;
using Peer = Swarm.Protocol.V1.PeerEnvelope.Types;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;
using Recorded = Swarm.Protocol.V1.RecordedStep.Types;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes overlay messages: latency reports, rings, ring votes and gossip.</summary>
internal static class RingCodec
{
    private const int MaxRings = 8;

    internal static V1.RingProposal Write(RingProposal proposal)
    {
        Invariant.That(proposal.Latencies.Count == proposal.Rings.Count, "each ring has the latencies of its links");
        V1.RingProposal wire = new()
        {
            Epoch = proposal.Epoch,
            Generation = proposal.Generation,
            DiameterMicros = proposal.Diameter,
            BoundMicros = proposal.Bound,
        };
        for (int ring = 0; ring < proposal.Rings.Count; ring++)
        {
            V1.RingProposal.Types.Ring one = new();
            one.Members.AddRange(proposal.Rings[ring]);
            one.Micros.AddRange(proposal.Latencies[ring]);
            wire.Rings.Add(one);
        }

        return wire;
    }

    internal static RingProposal Read(V1.RingProposal? wire)
    {
        V1.RingProposal proposal = Checked.Present(wire, "a proposal of rings");
        foreach (V1.RingProposal.Types.Ring ring in proposal.Rings)
        {
            Checked.Columns(ring.Members.Count, ring.Micros.Count);
        }

        return proposal.Rings.Count > MaxRings
            ? throw new FormatException($"{proposal.Rings.Count} rings are proposed")
            : new RingProposal(
                Checked.Count(proposal.Epoch, "an epoch"),
                [.. proposal.Rings.Select(ring => ring.Members.ToArray())],
                Checked.Count(proposal.DiameterMicros, "a diameter"))
            {
                Generation = Checked.Count(proposal.Generation, "a ring generation"),
                Bound = Checked.Count(proposal.BoundMicros, "a bound"),
                Latencies = [.. proposal.Rings.Select(ring => ring.Micros.ToArray())],
            };
    }

    internal static V1.RingVote Write(RingVote vote) => new()
    {
        Epoch = vote.Epoch,
        Rings = ModelCodec.Encode(vote.Rings),
        Voter = MembershipCodec.Write(vote.Voter),
        Signature = UnsafeByteOperations.UnsafeWrap(vote.Signature),
    };

    internal static RingVote Read(V1.RingVote? wire)
    {
        V1.RingVote vote = Checked.Present(wire, "a vote for rings");
        return new RingVote(
            Checked.Count(vote.Epoch, "an epoch"),
            ModelCodec.Decode(vote.Rings),
            MembershipCodec.Read(vote.Voter),
            Checked.Signature(vote.Signature));
    }

    internal static Raw.RingsInstalled Write(PoolEvent.RingsInstalled installed)
    {
        Raw.RingsInstalled wire = new() { Rings = Write(installed.Rings) };
        wire.Evidence.AddRange(installed.Evidence.Select(Write));
        return wire;
    }

    internal static PoolEvent.RingsInstalled Read(Raw.RingsInstalled wire) =>
        new(Read(wire.Rings), [.. wire.Evidence.Select(Read)]);

    internal static Peer.LatenciesTold Write(PeerMessage.LatenciesTold told)
    {
        Peer.LatenciesTold wire = new() { Epoch = told.Epoch };
        wire.Places.AddRange(told.Places);
        wire.Micros.AddRange(told.Micros);
        return wire;
    }

    internal static PeerMessage.LatenciesTold Read(Peer.LatenciesTold wire)
    {
        Checked.Columns(wire.Places.Count, wire.Micros.Count);
        if (wire.Places.Count > LatencyMatrix.MaxCount)
        {
            throw new FormatException($"{wire.Places.Count} latencies are reported");
        }

        return new PeerMessage.LatenciesTold(
            Checked.Count(wire.Epoch, "an epoch"), [.. wire.Places], [.. wire.Micros]);
    }

    internal static Peer.Passed Write(PeerMessage.Passed passed) => new()
    {
        Origin = MembershipCodec.Write(passed.Origin),
        Number = passed.Number,
        Epoch = passed.Epoch,
        Rings = Math.Max(0, passed.Generation + 1),
        Need = DataCodec.Write(passed.Word.Need),
    };

    internal static PeerMessage.Passed Read(Peer.Passed wire) => new(
        MembershipCodec.Read(wire.Origin),
        Checked.Count(wire.Number, "a gossip message's number"),
        Checked.Count(wire.Epoch, "an epoch"),
        Checked.Count(wire.Rings, "a ring generation") - 1,
        new PeerMessage.Needed(DataCodec.Read(Checked.Present(wire.Need, "a gossip message's payload"))));

    internal static Recorded.Arranged Write(RingFinding finding)
    {
        Recorded.Arranged wire = new()
        {
            By = MembershipCodec.Write(finding.By),
            Rings = Write(finding.Proposal),
            DiameterMicros = finding.Diameter,
            PresentDiameterMicros = finding.PresentDiameter,
            Problem = finding.Problem,
        };
        wire.Doubted.AddRange(finding.Doubted);
        return wire;
    }

    internal static RingFinding Read(Recorded.Arranged wire) => new(
        MembershipCodec.Read(wire.By),
        Read(wire.Rings),
        wire.DiameterMicros,
        wire.PresentDiameterMicros,
        wire.Problem,
        [.. wire.Doubted]);
}
