using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Protocol;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes the log's membership entries.</summary>
internal static class MembershipEntryCodec
{
    internal static Raw.Founded Write(LogEntry.Founded founded) => new()
    {
        Nonce = ModelCodec.Encode(founded.Nonce),
        Rules = MembershipCodec.Write(founded.Rules),
        PublicKey = MembershipCodec.Write(founded.PublicKey),
        Endpoint = founded.Endpoint,
        Capabilities = MembershipCodec.Write(founded.Capabilities),
        Trust = founded.Trust,
        Protocol = MembershipCodec.WriteProtocol(founded.Protocol),
    };

    internal static LogEntry.Founded Read(Raw.Founded wire) =>
        new(
            ModelCodec.Decode(wire.Nonce),
            MembershipCodec.Read(wire.Rules),
            MembershipCodec.Read(wire.PublicKey),
            wire.Endpoint,
            MembershipCodec.Read(wire.Capabilities))
        {
            Trust = wire.Trust,
            Protocol = MembershipCodec.ReadProtocol(wire.Protocol),
        };

    internal static Raw.Joining Write(LogEntry.Joining joining) => new()
    {
        Nonce = ModelCodec.Encode(joining.Nonce),
        PublicKey = MembershipCodec.Write(joining.PublicKey),
        Endpoint = joining.Endpoint,
        Capabilities = MembershipCodec.Write(joining.Capabilities),
        Before = joining.Previous.Sequence,
        Protocol = MembershipCodec.WriteProtocol(joining.Protocol),
    };

    internal static LogEntry.Joining Read(Raw.Joining wire) =>
        new(
            ModelCodec.Decode(wire.Nonce),
            MembershipCodec.Read(wire.PublicKey),
            wire.Endpoint,
            MembershipCodec.Read(wire.Capabilities))
        {
            Previous = new Incarnation(wire.Before),
            Protocol = MembershipCodec.ReadProtocol(wire.Protocol),
        };

    internal static Raw.ViewInstalled Write(LogEntry.ViewInstalled installed)
    {
        Raw.ViewInstalled wire = new()
        {
            View = MembershipCodec.Write(installed.View),
            LossClaim = installed.LossClaim,
        };
        wire.Evidence.AddRange(installed.Evidence.Select(MembershipCodec.Write));
        return wire;
    }

    internal static LogEntry.ViewInstalled Read(Raw.ViewInstalled wire) =>
        new(MembershipCodec.Read(wire.View), [.. wire.Evidence.Select(MembershipCodec.Read)], wire.LossClaim);

    internal static Raw.MemberBarred Write(LogEntry.MemberBanned barred) => new()
    {
        First = ConsensusCodec.Write(barred.Proof.First),
        Second = ConsensusCodec.Write(barred.Proof.Second),
    };

    internal static LogEntry.MemberBanned Read(Raw.MemberBarred wire) =>
        new(new EquivocationProof(ConsensusCodec.Read(wire.First), ConsensusCodec.Read(wire.Second)));

    internal static Raw.LossClaimed Write(LogEntry.LossClaimed claimed)
    {
        Raw.LossClaimed wire = new() { Epoch = claimed.Epoch };
        wire.Absent.AddRange(claimed.Absent.Select(agent => agent.Text));
        return wire;
    }

    internal static LogEntry.LossClaimed Read(Raw.LossClaimed wire) =>
        new(WireCheck.NonNegative(wire.Epoch, "an epoch"), [.. wire.Absent.Select(AgentId.Parse)]);
}
