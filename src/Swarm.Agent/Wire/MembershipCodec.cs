using Google.Protobuf;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes members, views and view votes.</summary>
internal static class MembershipCodec
{
    private const int MaxBucketBits = 6;

    internal static V1.MemberKey Write(MemberKey key) =>
        new() { Agent = key.Agent.Text, Incarnation = key.Incarnation.Sequence };

    internal static MemberKey Read(V1.MemberKey? wire)
    {
        V1.MemberKey key = WireCheck.Required(wire, "a member's key");
        return new MemberKey(AgentId.Parse(key.Agent), new Incarnation(key.Incarnation));
    }

    internal static ByteString Write(PublicKey key) => ByteString.CopyFrom(key.Bytes);

    internal static PublicKey Read(ByteString wire)
    {
        try
        {
            return new PublicKey(wire.Span);
        }
        catch (ArgumentException e)
        {
            throw new FormatException(e.Message, e);
        }
    }

    internal static V1.SwarmRules Write(SwarmRules rules) => new()
    {
        Mode = (V1.AgreementMode)rules.Mode,
        Seats = rules.Seats,
        Depth = rules.Depth,
        Limits = new V1.ReplayLimits
        {
            LossWaitMicros = rules.Limits.LossWaitMicros,
            StartWaitMicros = rules.Limits.StartWaitMicros,
            ProgressWaitMicros = rules.Limits.ProgressWaitMicros,
            LimitGraceMicros = rules.Limits.LimitGraceMicros,
            MaxSilenceMicros = rules.Limits.MaxSilenceMicros,
            MaxReleases = rules.Limits.MaxReleases,
            MaxLostAgents = rules.Limits.MaxLostAgents,
        },
    };

    internal static int WriteProtocol(int protocol) => protocol == ProtocolVersion.Oldest ? 0 : protocol;

    // The oldest version ignores this field, so no value may make an entry unreadable.
    internal static int ReadProtocol(int wire) => Math.Max(wire, ProtocolVersion.Oldest);

    internal static SwarmRules Read(V1.SwarmRules? wire)
    {
        V1.SwarmRules rules = WireCheck.Required(wire, "the set of swarm rules");
        AgreementMode mode = (AgreementMode)rules.Mode;
        return mode is >= AgreementMode.AllToAll and <= AgreementMode.SingleVote
            && rules.Seats is >= 1 and <= SwarmRules.MaxSeats
            && rules.Depth is >= 1 and <= SwarmRules.MaxDepth
                ? new SwarmRules(mode, rules.Seats) { Depth = rules.Depth, Limits = Read(rules.Limits) }
                : throw new FormatException(
                    $"committees of {rules.Seats} members in mode {(int)mode} with depth {rules.Depth} are not "
                    + "supported");
    }

    internal static V1.Capabilities Write(Capabilities offered)
    {
        V1.Capabilities wire = new()
        {
            Resources = ModelCodec.Encode(offered.Resources),
            SpeedPermille = offered.SpeedPermille,
            Allow = OwnerCodec.Write(offered.Allow),
            EndsMicros = offered.EndsMicros,
            Pilots = Write(offered.Pilots),
        };
        wire.Plugins.AddRange(offered.Plugins);
        wire.Tags.AddRange(offered.Tags);
        wire.Aliases.AddRange(offered.Aliases);
        wire.ClusterPlugins.AddRange(offered.ClusterPlugins);
        return wire;
    }

    internal static Capabilities Read(V1.Capabilities? wire)
    {
        V1.Capabilities offered = WireCheck.Required(wire, "an agent's capability list");
        Resources resources = ModelCodec.Decode(WireCheck.Required(offered.Resources, "an agent's resource limit"));
        WireCheck.NonNegative(resources.MilliCores, "an agent's number of cores");
        WireCheck.NonNegative(resources.MemoryBytes, "an agent's memory");
        WireCheck.NonNegative(resources.Gpus, "an agent's number of GPUs");
        return new Capabilities(
            [.. offered.Plugins],
            [.. offered.Tags],
            [.. offered.Aliases],
            resources,
            offered.SpeedPermille > 0 ? offered.SpeedPermille
                : throw new FormatException($"an agent's speed is {offered.SpeedPermille}"))
        {
            Allow = OwnerCodec.Read(offered.Allow),
            EndsMicros = WireCheck.NonNegative(offered.EndsMicros, "an agent's end time"),
            Pilots = Read(offered.Pilots),
            ClusterPlugins = [.. offered.ClusterPlugins.Distinct(StringComparer.Ordinal)],
        };
    }

    internal static V1.MemberView Write(MemberView view)
    {
        V1.MemberView wire = new() { Epoch = view.Epoch, BucketBits = view.BucketBits };
        wire.Members.AddRange(view.Members.Select(Write));
        wire.Barred.AddRange(view.Barred.Select(agent => agent.Text));
        return wire;
    }

    internal static MemberView Read(V1.MemberView? wire)
    {
        V1.MemberView view = WireCheck.Required(wire, "a view");
        Member[] members = [.. view.Members.Select(Read)];
        for (int i = 1; i < members.Length; i++)
        {
            if (members[i].Agent <= members[i - 1].Agent)
            {
                throw new FormatException("the members of a view are not in order");
            }
        }

        return view.BucketBits is >= 0 and <= MaxBucketBits
            ? new MemberView(
                WireCheck.NonNegative(view.Epoch, "an epoch"),
                members,
                [.. view.Barred.Select(AgentId.Parse)],
                view.BucketBits)
            : throw new FormatException($"a view has {view.BucketBits} bucket bits");
    }

    internal static V1.CutVote Write(ViewVote vote) => new()
    {
        Epoch = vote.Epoch,
        View = ModelCodec.Encode(vote.View),
        Voter = Write(vote.Voter),
        Signature = UnsafeByteOperations.UnsafeWrap(vote.Signature),
    };

    internal static ViewVote Read(V1.CutVote? wire)
    {
        V1.CutVote vote = WireCheck.Required(wire, "a vote for a view");
        return new ViewVote(
            WireCheck.NonNegative(vote.Epoch, "an epoch"),
            ModelCodec.Decode(vote.View),
            Read(vote.Voter),
            WireCheck.Signature(vote.Signature));
    }

    private static ReplayLimits Read(V1.ReplayLimits? wire)
    {
        ReplayLimits limits = wire is null ? ReplayLimits.Original : new(
            wire.LossWaitMicros,
            wire.StartWaitMicros,
            wire.ProgressWaitMicros,
            wire.LimitGraceMicros,
            wire.MaxSilenceMicros,
            wire.MaxReleases,
            wire.MaxLostAgents);
        return limits.IsValid ? limits : throw new FormatException($"a limit is out of range: {limits}");
    }

    private static V1.Member Write(Member member) => new()
    {
        Key = Write(member.Key),
        PublicKey = Write(member.PublicKey),
        Endpoint = member.Endpoint,
        Capabilities = Write(member.Capabilities),
    };

    private static Member Read(V1.Member wire) =>
        new(Read(wire.Key), Read(wire.PublicKey), wire.Endpoint, Read(wire.Capabilities));

    private static V1.PilotOffer? Write(PilotOffer? offered)
    {
        if (offered is null)
        {
            return null;
        }

        V1.PilotOffer wire = new()
        {
            Resources = ModelCodec.Encode(offered.Resources),
            LastsMicros = offered.LifetimeMicros,
        };
        wire.Plugins.AddRange(offered.Plugins);
        return wire;
    }

    private static PilotOffer? Read(V1.PilotOffer? wire) => wire is null ? null : new PilotOffer(
        [.. wire.Plugins],
        ModelCodec.Decode(WireCheck.Required(wire.Resources, "a pilot's resource limit")),
        WireCheck.NonNegative(wire.LastsMicros, "a pilot's lifetime"));
}
