using Google.Protobuf;
using Swarm.Core;
using Swarm.Core.Membership;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Body = Swarm.Protocol.V1.PoolEntry.Types.CampaignSubmitted.BodyOneofCase;
using CampaignOwner = Swarm.Core.Authorisation.CampaignOwner;
using Kind = Swarm.Protocol.V1.PoolEntry.KindOneofCase;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;
using Says = Swarm.Core.PoolEvent;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes log entries (proto/swarm/v1/pool.proto).</summary>
internal static class PoolCodec
{
    /// <summary>The maximum size of a campaign in one entry. A larger one is submitted in parts.</summary>
    internal const int MaxPartBytes = CampaignLimits.MaxEncodedBytes / MaxParts;

    private const int MaxParts = 512;

    // Every view repeats its members' join data, so an oversized join entry could make the next view too large to
    // append.
    private const int MaxJoiningBytes = 256 << 10;

    /// <summary>Encodes an entry. For a submission, use <see cref="EncodeSubmission"/>.</summary>
    internal static byte[] Encode(PoolEvent entry) => ToWire(entry).ToByteArray();

    /// <summary>Encodes a submission with the campaign's bytes inline.</summary>
    internal static byte[] EncodeSubmission(ReadOnlyMemory<byte> campaign, CampaignOwner owner) => new PoolEntry
    {
        CampaignSubmitted = new Raw.CampaignSubmitted
        {
            Campaign = UnsafeByteOperations.UnsafeWrap(campaign),
            Owner = OwnerCodec.Write(owner),
        },
    }.ToByteArray();

    /// <summary>Encodes one part of a large campaign.</summary>
    internal static byte[] EncodePart(ReadOnlyMemory<byte> content) => new PoolEntry
    {
        CampaignPart = new Raw.CampaignPart { Content = UnsafeByteOperations.UnsafeWrap(content) },
    }.ToByteArray();

    /// <summary>Encodes a submission whose campaign is stored in earlier entries.</summary>
    internal static byte[] EncodeInParts(PoolRead.InParts campaign) => new PoolEntry
    {
        CampaignSubmitted = new Raw.CampaignSubmitted
        {
            Parts = new Raw.CampaignParts
            {
                Digest = ModelCodec.Encode(campaign.Digest),
                SizeBytes = campaign.SizeBytes,
                Sequences = { campaign.Sequences },
            },
            Owner = OwnerCodec.Write(campaign.Owner),
        },
    }.ToByteArray();

    /// <summary>Decodes an entry.</summary>
    /// <exception cref="FormatException">The bytes are malformed or exceed a limit.</exception>
    /// <exception cref="SwarmException">Its campaign is invalid or too large.</exception>
    internal static PoolRead Decode(ReadOnlyMemory<byte> bytes)
    {
        PoolEntry entry = WireParser.Parse(PoolEntry.Parser, bytes.Span);
        return entry.KindCase switch
        {
            Kind.CampaignSubmitted => ReadSubmission(entry.CampaignSubmitted),
            Kind.CampaignPart => new PoolRead.Part(entry.CampaignPart.Content.Memory),
            Kind.Joining when bytes.Length > MaxJoiningBytes => throw new FormatException(
                $"an agent joins with {bytes.Length} bytes, more than {MaxJoiningBytes}: shorten its tags or 'allow'"),
            _ => new PoolRead.Complete(FromWire(entry)),
        };
    }

    /// <summary>Decodes a submission from the concatenated bytes of its parts.</summary>
    /// <exception cref="FormatException">The bytes do not match the submitted digest.</exception>
    /// <exception cref="SwarmException">The campaign is invalid or too large.</exception>
    internal static PoolRead.Complete Decode(PoolRead.InParts campaign, ReadOnlyMemory<byte> bytes) =>
        Model.Digest.Of(bytes.Span) == campaign.Digest
            ? new PoolRead.Complete(DecodeCampaign(bytes, campaign.Owner))
            : throw new FormatException($"the parts that it names are not campaign {campaign.Digest.Short}");

    private static PoolEvent.CampaignSubmitted DecodeCampaign(ReadOnlyMemory<byte> bytes, CampaignOwner owner) =>
        new(CampaignCodec.Decode(bytes), Model.Digest.Of(bytes.Span)) { Owner = owner };

    /// <summary>Converts an entry of any kind to protobuf. A submission's campaign is re-encoded.</summary>
    internal static PoolEntry Wrap(PoolEvent entry) => entry is Says.CampaignSubmitted submitted
        ? new PoolEntry
        {
            CampaignSubmitted = new Raw.CampaignSubmitted
            {
                Campaign = UnsafeByteOperations.UnsafeWrap(CampaignCodec.Encode(submitted.Graph)),
                Owner = OwnerCodec.Write(submitted.Owner),
            },
        }
        : ToWire(entry);

    /// <summary>Converts a self-contained entry from protobuf.</summary>
    /// <exception cref="FormatException">It is invalid, or its campaign is stored in parts.</exception>
    internal static PoolEvent Unwrap(PoolEntry entry) =>
        entry.KindCase != Kind.CampaignSubmitted ? FromWire(entry)
        : ReadSubmission(entry.CampaignSubmitted) is PoolRead.Complete complete ? complete.Says
        : throw new FormatException("a submission does not contain its campaign");

    private static PoolRead ReadSubmission(Raw.CampaignSubmitted wire) => wire.BodyCase switch
    {
        Body.Campaign => new PoolRead.Complete(DecodeCampaign(wire.Campaign.Memory, OwnerCodec.Read(wire.Owner))),
        Body.Parts => ReadParts(wire.Parts, OwnerCodec.Read(wire.Owner)),
        _ => throw new FormatException("a submission has no campaign"),
    };

    private static PoolRead.InParts ReadParts(Raw.CampaignParts wire, CampaignOwner owner) =>
        wire.SizeBytes is > 0 and <= CampaignLimits.MaxEncodedBytes && wire.Sequences.Count is > 0 and <= MaxParts
            ? new PoolRead.InParts(ModelCodec.Decode(wire.Digest), wire.SizeBytes, [.. wire.Sequences], owner)
            : throw new FormatException($"a campaign has {wire.SizeBytes} bytes in {wire.Sequences.Count} parts");

    private static PoolEntry ToWire(PoolEvent entry) => entry switch
    {
        Says.Founded founded => new PoolEntry { Founded = MembershipEntries.Write(founded) },
        Says.Joining joining => new PoolEntry { Joining = MembershipEntries.Write(joining) },
        Says.Leaving leaving => new PoolEntry
        {
            Leaving = new Raw.Leaving { Incarnation = leaving.Incarnation.Sequence },
        },
        Says.ViewInstalled installed => new PoolEntry { ViewInstalled = MembershipEntries.Write(installed) },
        Says.RingsInstalled installed => new PoolEntry { RingsInstalled = RingCodec.Write(installed) },
        Says.LossClaimed claimed => new PoolEntry { LossClaimed = MembershipEntries.Write(claimed) },
        Says.Present present => new PoolEntry { Present = new Raw.Present { Claim = present.Claim } },
        Says.MemberBarred barred => new PoolEntry { MemberBarred = MembershipEntries.Write(barred) },
        Says.MemberEvicted evicted => new PoolEntry
        {
            MemberEvicted = new Raw.MemberEvicted
            {
                Agent = evicted.Agent.Text,
                Reason = evicted.Reason,
                Asker = OwnerCodec.Write(evicted.Asker),
            },
        },
        Says.MemberCleared cleared => new PoolEntry
        {
            MemberCleared = new Raw.MemberCleared
            {
                Agent = cleared.Agent.Text,
                Asker = OwnerCodec.Write(cleared.Asker),
            },
        },
        Says.CampaignCanceled canceled => new PoolEntry
        {
            CampaignCanceled = new Raw.CampaignCanceled
            {
                CampaignId = canceled.Campaign.Text,
                Reason = canceled.Reason,
                Asker = OwnerCodec.Write(canceled.Asker),
            },
        },
        Says.ProtocolActivated activated => new PoolEntry
        {
            ProtocolActivated = new Raw.ProtocolActivated { Protocol = activated.Protocol },
        },
        Says.Trusted trusted => new PoolEntry { Trusted = new Raw.Trusted { List = trusted.List } },
        Says.ActivitiesCanceled canceled => new PoolEntry { ActivitiesCanceled = RunEntries.Write(canceled) },
        Says.CampaignRetried retried => new PoolEntry { CampaignRetried = RunEntries.Write(retried) },
        Says.Assigned assigned => new PoolEntry { Assigned = RunEntries.Write(assigned) },
        Says.Running running => new PoolEntry { Running = RunEntries.Write(running) },
        Says.Finished finished => new PoolEntry { Finished = RunEntries.Write(finished) },
        _ => throw Invariant.Unreachable(entry),
    };

    private static PoolEvent FromWire(PoolEntry entry) => entry.KindCase switch
    {
        Kind.Founded => MembershipEntries.Read(entry.Founded),
        Kind.Joining => MembershipEntries.Read(entry.Joining),
        Kind.Leaving => new Says.Leaving(new Incarnation(entry.Leaving.Incarnation)),
        Kind.ViewInstalled => MembershipEntries.Read(entry.ViewInstalled),
        Kind.RingsInstalled => RingCodec.Read(entry.RingsInstalled),
        Kind.LossClaimed => MembershipEntries.Read(entry.LossClaimed),
        Kind.Present => new Says.Present(entry.Present.Claim),
        Kind.MemberBarred => MembershipEntries.Read(entry.MemberBarred),
        Kind.MemberEvicted => new Says.MemberEvicted(
            AgentId.Parse(entry.MemberEvicted.Agent), entry.MemberEvicted.Reason)
        {
            Asker = OwnerCodec.Read(entry.MemberEvicted.Asker),
        },
        Kind.MemberCleared => new Says.MemberCleared(AgentId.Parse(entry.MemberCleared.Agent))
        {
            Asker = OwnerCodec.Read(entry.MemberCleared.Asker),
        },
        Kind.ProtocolActivated => new Says.ProtocolActivated(entry.ProtocolActivated.Protocol),
        Kind.Trusted => new Says.Trusted(entry.Trusted.List),
        Kind.CampaignCanceled => new Says.CampaignCanceled(
            CampaignId.Parse(entry.CampaignCanceled.CampaignId), entry.CampaignCanceled.Reason)
        {
            Asker = OwnerCodec.Read(entry.CampaignCanceled.Asker),
        },
        Kind.ActivitiesCanceled => RunEntries.Read(entry.ActivitiesCanceled),
        Kind.CampaignRetried => RunEntries.Read(entry.CampaignRetried),
        Kind.Assigned => RunEntries.Read(entry.Assigned),
        Kind.Running => RunEntries.Read(entry.Running),
        Kind.Finished => RunEntries.Read(entry.Finished),
        _ => throw new FormatException("an entry is of a kind that this version does not know"),
    };
}
