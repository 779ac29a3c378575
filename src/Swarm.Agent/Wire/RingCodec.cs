using Google.Protobuf;
using Swarm.Core.Messages;
using Swarm.Core.Topology;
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
        V1.RingProposal proposal = WireCheck.Required(wire, "a proposal of rings");
        foreach (V1.RingProposal.Types.Ring ring in proposal.Rings)
        {
            WireCheck.Columns(ring.Members.Count, ring.Micros.Count);
        }

        return proposal.Rings.Count > MaxRings
            ? throw new FormatException($"{proposal.Rings.Count} rings are proposed")
            : new RingProposal(
                WireCheck.NonNegative(proposal.Epoch, "an epoch"),
                [.. proposal.Rings.Select(ring => ring.Members.ToArray())],
                WireCheck.NonNegative(proposal.DiameterMicros, "a diameter"))
            {
                Generation = WireCheck.NonNegative(proposal.Generation, "a ring generation"),
                Bound = WireCheck.NonNegative(proposal.BoundMicros, "a bound"),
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
        V1.RingVote vote = WireCheck.Required(wire, "a vote for rings");
        return new RingVote(
            WireCheck.NonNegative(vote.Epoch, "an epoch"),
            ModelCodec.Decode(vote.Rings),
            MembershipCodec.Read(vote.Voter),
            WireCheck.Signature(vote.Signature));
    }

    internal static Raw.RingsInstalled Write(LogEntry.RingsInstalled installed)
    {
        Raw.RingsInstalled wire = new() { Rings = Write(installed.Rings) };
        wire.Evidence.AddRange(installed.Evidence.Select(Write));
        return wire;
    }

    internal static LogEntry.RingsInstalled Read(Raw.RingsInstalled wire) =>
        new(Read(wire.Rings), [.. wire.Evidence.Select(Read)]);

    internal static Peer.LatenciesTold Write(PeerMessage.LatencyReport report)
    {
        Peer.LatenciesTold wire = new() { Epoch = report.Epoch };
        wire.Places.AddRange(report.Indexes);
        wire.Micros.AddRange(report.Micros);
        return wire;
    }

    internal static PeerMessage.LatencyReport Read(Peer.LatenciesTold wire)
    {
        WireCheck.Columns(wire.Places.Count, wire.Micros.Count);
        if (wire.Places.Count > LatencyMatrix.MaxCount)
        {
            throw new FormatException($"{wire.Places.Count} latencies are reported");
        }

        return new PeerMessage.LatencyReport(
            WireCheck.NonNegative(wire.Epoch, "an epoch"), [.. wire.Places], [.. wire.Micros]);
    }

    internal static Peer.Passed Write(PeerMessage.Gossiped gossip) => new()
    {
        Origin = MembershipCodec.Write(gossip.Origin),
        Number = gossip.Number,
        Epoch = gossip.Epoch,
        Rings = Math.Max(0, gossip.Generation + 1),
        Need = DataCodec.Write(gossip.Payload.Request),
    };

    internal static PeerMessage.Gossiped Read(Peer.Passed wire) => new(
        MembershipCodec.Read(wire.Origin),
        WireCheck.NonNegative(wire.Number, "a gossip message's number"),
        WireCheck.NonNegative(wire.Epoch, "an epoch"),
        WireCheck.NonNegative(wire.Rings, "a ring generation") - 1,
        new PeerMessage.DataQuery(DataCodec.Read(WireCheck.Required(wire.Need, "a gossip message's payload"))));

    internal static Recorded.Arranged Write(RingTaskResult result)
    {
        Recorded.Arranged wire = new()
        {
            By = MembershipCodec.Write(result.By),
            Rings = Write(result.Proposal),
            DiameterMicros = result.Diameter,
            PresentDiameterMicros = result.CurrentDiameter,
            Problem = result.Problem,
        };
        wire.Doubted.AddRange(result.Outliers);
        return wire;
    }

    internal static RingTaskResult Read(Recorded.Arranged wire) => new(
        MembershipCodec.Read(wire.By),
        Read(wire.Rings),
        wire.DiameterMicros,
        wire.PresentDiameterMicros,
        wire.Problem,
        [.. wire.Doubted]);
}
