using Google.Protobuf;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using Body = Swarm.Protocol.V1.PoolEntry.Types.CampaignSubmitted.BodyOneofCase;
using CampaignOwner = Swarm.Core.Authorisation.CampaignOwner;
using Kind = Swarm.Protocol.V1.PoolEntry.KindOneofCase;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;
using EntryCase = Swarm.Core.Messages.LogEntry;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes log entries (proto/swarm/v1/pool.proto).</summary>
internal static class LogEntryCodec
{
    /// <summary>The maximum size of a campaign in one entry. A larger one is submitted in parts.</summary>
    internal const int MaxPartBytes = CampaignLimits.MaxEncodedBytes / MaxParts;

    private const int MaxParts = 512;

    // Every view repeats its members' join data, so an oversized join entry could make the next view too large to
    // append.
    private const int MaxJoiningBytes = 256 << 10;

    /// <summary>Encodes an entry. For a submission, use <see cref="EncodeSubmission"/>.</summary>
    internal static byte[] Encode(LogEntry entry) => ToWire(entry).ToByteArray();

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

    /// <summary>Encodes a submission or an append whose bytes are stored in earlier entries.</summary>
    internal static byte[] EncodeInParts(DecodedEntry.InParts campaign)
    {
        Raw.CampaignParts parts = new()
        {
            Digest = ModelCodec.Encode(campaign.Digest),
            SizeBytes = campaign.SizeBytes,
            Sequences = { campaign.Sequences },
        };
        PoolEntry entry = campaign.Append is { } append ? new() { CampaignAppended = new(append) { Parts = parts } }
            : new() { CampaignSubmitted = new() { Parts = parts, Owner = OwnerCodec.Write(campaign.Owner) } };
        return entry.ToByteArray();
    }

    /// <summary>Decodes an entry.</summary>
    /// <exception cref="FormatException">The bytes are malformed or exceed a limit.</exception>
    /// <exception cref="SwarmException">Its campaign is invalid or too large.</exception>
    internal static DecodedEntry Decode(ReadOnlyMemory<byte> bytes)
    {
        PoolEntry entry = WireParser.Parse(PoolEntry.Parser, bytes.Span);
        return entry.KindCase switch
        {
            Kind.CampaignSubmitted => ReadSubmission(entry.CampaignSubmitted),
            Kind.CampaignAppended when entry.CampaignAppended.Parts is { } parts =>
                ReadParts(parts, CampaignOwner.Anonymous) with { Append = entry.CampaignAppended },
            Kind.CampaignPart => new DecodedEntry.Part(entry.CampaignPart.Content.Memory),
            Kind.Joining when bytes.Length > MaxJoiningBytes => throw new FormatException(
                $"an agent joins with {bytes.Length} bytes, more than {MaxJoiningBytes}: shorten its tags or 'allow'"),
            _ => new DecodedEntry.Complete(FromWire(entry)),
        };
    }

    /// <summary>Decodes a submission from the concatenated bytes of its parts.</summary>
    /// <exception cref="FormatException">The bytes do not match the submitted digest.</exception>
    /// <exception cref="SwarmException">The campaign is invalid or too large.</exception>
    internal static DecodedEntry.Complete Decode(DecodedEntry.InParts campaign, ReadOnlyMemory<byte> bytes) =>
        Model.Digest.Of(bytes.Span) == campaign.Digest
            ? new(campaign.Append is { } append
                ? AppendEntryCodec.Read(append, bytes) : DecodeCampaign(bytes, campaign.Owner))
            : throw new FormatException($"the parts that it names are not campaign {campaign.Digest.Short}");

    private static LogEntry.CampaignSubmitted DecodeCampaign(ReadOnlyMemory<byte> bytes, CampaignOwner owner) =>
        new(CampaignCodec.Decode(bytes), Model.Digest.Of(bytes.Span)) { Owner = owner, Bytes = bytes };

    /// <summary>Converts an entry of any kind to protobuf. A submission without its bytes is re-encoded.</summary>
    internal static PoolEntry Wrap(LogEntry entry) => entry is EntryCase.CampaignSubmitted { Firing: null } submitted
        ? new PoolEntry
        {
            CampaignSubmitted = new Raw.CampaignSubmitted
            {
                Campaign = UnsafeByteOperations.UnsafeWrap(
                    submitted.Bytes.IsEmpty ? CampaignCodec.Encode(submitted.Graph) : submitted.Bytes),
                Owner = OwnerCodec.Write(submitted.Owner),
            },
        }
        : ToWire(entry);

    /// <summary>Converts a self-contained entry from protobuf.</summary>
    /// <exception cref="FormatException">It is invalid, or its campaign is stored in parts.</exception>
    internal static LogEntry Unwrap(PoolEntry entry) =>
        entry.KindCase != Kind.CampaignSubmitted ? FromWire(entry)
        : ReadSubmission(entry.CampaignSubmitted) is DecodedEntry.Complete complete ? complete.Entry
        : throw new FormatException("a submission does not contain its campaign");

    private static DecodedEntry ReadSubmission(Raw.CampaignSubmitted wire) => wire.BodyCase switch
    {
        Body.Campaign =>
            new DecodedEntry.Complete(DecodeCampaign(wire.Campaign.Memory, OwnerCodec.ReadSubmitter(wire.Owner))),
        Body.Parts => ReadParts(wire.Parts, OwnerCodec.ReadSubmitter(wire.Owner)),
        _ => throw new FormatException("a submission has no campaign"),
    };

    private static DecodedEntry.InParts ReadParts(Raw.CampaignParts wire, CampaignOwner owner) =>
        wire.SizeBytes is > 0 and <= CampaignLimits.MaxEncodedBytes && wire.Sequences.Count is > 0 and <= MaxParts
            ? new DecodedEntry.InParts(ModelCodec.Decode(wire.Digest), wire.SizeBytes, [.. wire.Sequences], owner)
            : throw new FormatException($"a campaign has {wire.SizeBytes} bytes in {wire.Sequences.Count} parts");

    private static PoolEntry ToWire(LogEntry entry) => entry switch
    {
        EntryCase.Founded founded => new PoolEntry { Founded = MembershipEntryCodec.Write(founded) },
        EntryCase.Joining joining => new PoolEntry { Joining = MembershipEntryCodec.Write(joining) },
        EntryCase.Leaving leaving => new PoolEntry
        {
            Leaving = new Raw.Leaving { Incarnation = leaving.Incarnation.Sequence, IsRestart = leaving.IsRestart },
        },
        EntryCase.ViewInstalled installed => new PoolEntry { ViewInstalled = MembershipEntryCodec.Write(installed) },
        EntryCase.RingsInstalled installed => new PoolEntry { RingsInstalled = RingCodec.Write(installed) },
        EntryCase.LossClaimed claimed => new PoolEntry { LossClaimed = MembershipEntryCodec.Write(claimed) },
        EntryCase.LossRefuted present => new PoolEntry { Present = new Raw.Present { Claim = present.Claim } },
        EntryCase.MemberBanned barred => new PoolEntry { MemberBarred = MembershipEntryCodec.Write(barred) },
        EntryCase.MemberEvicted evicted => new PoolEntry
        {
            MemberEvicted = new Raw.MemberEvicted
            {
                Agent = evicted.Agent.Text,
                Reason = evicted.Reason,
                Asker = OwnerCodec.Write(evicted.Requester),
            },
        },
        EntryCase.MemberCleared cleared => new PoolEntry
        {
            MemberCleared = new Raw.MemberCleared
            {
                Agent = cleared.Agent.Text,
                Asker = OwnerCodec.Write(cleared.Requester),
            },
        },
        EntryCase.CampaignCanceled canceled => new PoolEntry
        {
            CampaignCanceled = new Raw.CampaignCanceled
            {
                CampaignId = canceled.Campaign.Text,
                Reason = canceled.Reason,
                IsSafe = canceled.IsSafe,
                Asker = OwnerCodec.Write(canceled.Requester),
            },
        },
        EntryCase.ProtocolActivated activated => new PoolEntry
        {
            ProtocolActivated = new Raw.ProtocolActivated { Protocol = activated.Protocol },
        },
        EntryCase.TrustListUpdated trusted => new PoolEntry { Trusted = new Raw.Trusted { List = trusted.List } },
        EntryCase.ActivitiesCanceled canceled => new PoolEntry { ActivitiesCanceled = RunEntryCodec.Write(canceled) },
        EntryCase.CampaignAppended appended => new PoolEntry { CampaignAppended = AppendEntryCodec.Write(appended) },
        EntryCase.ApprovalDecided decided => new PoolEntry { ApprovalDecided = RunEntryCodec.Write(decided) },
        EntryCase.PolicyChanged changed => new PoolEntry { PolicyChanged = PolicyCodec.Write(changed) },
        EntryCase.WorkersOffered offered => new PoolEntry { WorkersOffered = WorkerCodec.Write(offered) },
        EntryCase.CopiesChanged changed => new PoolEntry { CopiesChanged = PolicyCodec.Write(changed) },
        EntryCase.CampaignPinned pinned => new PoolEntry { CampaignPinned = RetentionCodec.Write(pinned) },
        EntryCase.RetentionChanged changed => new PoolEntry { RetentionChanged = RetentionCodec.Write(changed) },
        EntryCase.RetentionDue => new PoolEntry { RetentionDue = new Raw.RetentionDue() },
        EntryCase.QueueAdvised advised => new PoolEntry { QueueAdvised = PolicyCodec.Write(advised) },
        EntryCase.CampaignRetried retried => new PoolEntry { CampaignRetried = RunEntryCodec.Write(retried) },
        EntryCase.ReplicasRequested requested => new PoolEntry
        {
            ReplicasRequested = new Protocol.V1.ReplicasRequested
            {
                Agents = { requested.Agents.Select(agent => agent.Text) },
                Asker = OwnerCodec.Write(requested.Requester),
            },
        },
        EntryCase.ReplicaReported reported =>
            new PoolEntry { ReplicaReport = UnsafeByteOperations.UnsafeWrap(reported.Report) },
        EntryCase.CampaignDeleted deleted => new PoolEntry
        {
            CampaignDeleted = new Raw.CampaignDeleted
            {
                CampaignId = deleted.Campaign.Text,
                Asker = OwnerCodec.Write(deleted.Requester),
            },
        },
        EntryCase.SnapshotRequested requested =>
            new PoolEntry { CheckpointRequested = new Raw.CheckpointRequested { Previous = requested.Previous } },
        EntryCase.SnapshotSigned signed => new PoolEntry
        {
            CheckpointSigned = new Raw.CheckpointSigned
            {
                Checkpoint = signed.Snapshot,
                Digest = ModelCodec.Encode(signed.Digest),
                Proof = OwnerCodec.Write(signed.Proof),
            },
        },
        EntryCase.TriggerAdded { Trigger.Terms.Sets: not null } added =>
            new PoolEntry { DataSetTriggerAdded = TriggerCodec.Write(added) },
        EntryCase.TriggerAdded added => new PoolEntry { TriggerAdded = TriggerCodec.Write(added) },
        EntryCase.TriggerUpdated updated => new PoolEntry { TriggerUpdated = TriggerCodec.Write(updated) },
        EntryCase.TriggerRequested requested => new PoolEntry { TriggerOrdered = TriggerCodec.Write(requested) },
        EntryCase.CampaignSubmitted { Firing.HasVersions: true } fired =>
            new PoolEntry { VersionedTriggerFired = TriggerCodec.Write(fired) },
        EntryCase.CampaignSubmitted { Firing: not null } fired =>
            new PoolEntry { TriggerFired = TriggerCodec.Write(fired) },
        EntryCase.SiteRequested or EntryCase.SiteEntry => SiteEntryCodec.Write(entry),
        EntryCase.Assigned assigned => new PoolEntry { Assigned = RunEntryCodec.Write(assigned) },
        EntryCase.Running running => new PoolEntry { Running = RunEntryCodec.Write(running) },
        EntryCase.Finished finished => new PoolEntry { Finished = RunEntryCodec.Write(finished) },
        _ => throw Invariant.Unreachable(entry),
    };

    private static LogEntry FromWire(PoolEntry entry) => entry.KindCase switch
    {
        Kind.Founded => MembershipEntryCodec.Read(entry.Founded),
        Kind.Joining => MembershipEntryCodec.Read(entry.Joining),
        Kind.Leaving =>
            new EntryCase.Leaving(new Incarnation(entry.Leaving.Incarnation)) { IsRestart = entry.Leaving.IsRestart },
        Kind.ViewInstalled => MembershipEntryCodec.Read(entry.ViewInstalled),
        Kind.RingsInstalled => RingCodec.Read(entry.RingsInstalled),
        Kind.LossClaimed => MembershipEntryCodec.Read(entry.LossClaimed),
        Kind.Present => new EntryCase.LossRefuted(entry.Present.Claim),
        Kind.MemberBarred => MembershipEntryCodec.Read(entry.MemberBarred),
        Kind.MemberEvicted => new EntryCase.MemberEvicted(
            AgentId.Parse(entry.MemberEvicted.Agent), entry.MemberEvicted.Reason)
        {
            Requester = OwnerCodec.Read(entry.MemberEvicted.Asker),
        },
        Kind.MemberCleared => new EntryCase.MemberCleared(AgentId.Parse(entry.MemberCleared.Agent))
        {
            Requester = OwnerCodec.Read(entry.MemberCleared.Asker),
        },
        Kind.ProtocolActivated => new EntryCase.ProtocolActivated(entry.ProtocolActivated.Protocol),
        Kind.Trusted => new EntryCase.TrustListUpdated(entry.Trusted.List),
        Kind.CampaignCanceled => new EntryCase.CampaignCanceled(
            CampaignId.Parse(entry.CampaignCanceled.CampaignId), entry.CampaignCanceled.Reason)
        {
            Requester = OwnerCodec.Read(entry.CampaignCanceled.Asker),
            IsSafe = entry.CampaignCanceled.IsSafe,
        },
        Kind.ActivitiesCanceled => RunEntryCodec.Read(entry.ActivitiesCanceled),
        Kind.CampaignAppended => AppendEntryCodec.Read(entry.CampaignAppended, entry.CampaignAppended.Append.Memory),
        Kind.ApprovalDecided => RunEntryCodec.Read(entry.ApprovalDecided),
        Kind.WorkersOffered => WorkerCodec.Read(entry.WorkersOffered),
        Kind.CopiesChanged => PolicyCodec.Read(entry.CopiesChanged),
        Kind.CampaignPinned => RetentionCodec.Read(entry.CampaignPinned),
        Kind.RetentionChanged => RetentionCodec.Read(entry.RetentionChanged),
        Kind.RetentionDue => new EntryCase.RetentionDue(),
        Kind.PolicyChanged => PolicyCodec.Read(entry.PolicyChanged),
        Kind.QueueAdvised => PolicyCodec.Read(entry.QueueAdvised),
        Kind.CampaignRetried => RunEntryCodec.Read(entry.CampaignRetried),
        Kind.ReplicasRequested =>
            new EntryCase.ReplicasRequested([.. entry.ReplicasRequested.Agents.Select(name => AgentId.Parse(name))])
            {
                Requester = OwnerCodec.Read(entry.ReplicasRequested.Asker),
            },
        Kind.ReplicaReport => new EntryCase.ReplicaReported(entry.ReplicaReport.Memory),
        Kind.CampaignDeleted => new EntryCase.CampaignDeleted(CampaignId.Parse(entry.CampaignDeleted.CampaignId))
        {
            Requester = OwnerCodec.Read(entry.CampaignDeleted.Asker),
        },
        Kind.CheckpointRequested => new EntryCase.SnapshotRequested(entry.CheckpointRequested.Previous),
        Kind.CheckpointSigned => new EntryCase.SnapshotSigned(
            entry.CheckpointSigned.Checkpoint,
            ModelCodec.Decode(entry.CheckpointSigned.Digest),
            OwnerCodec.Read(WireCheck.Required(entry.CheckpointSigned.Proof, "a signature"))),
        Kind.TriggerAdded => TriggerCodec.Read(entry.TriggerAdded, hasSets: false),
        Kind.DataSetTriggerAdded => TriggerCodec.Read(entry.DataSetTriggerAdded, hasSets: true),
        Kind.VersionedTriggerFired => TriggerCodec.Read(entry.VersionedTriggerFired, hasVersions: true),
        Kind.TriggerUpdated => TriggerCodec.ReadUpdate(entry.TriggerUpdated),
        Kind.TriggerOrdered => TriggerCodec.Read(entry.TriggerOrdered),
        Kind.TriggerFired => TriggerCodec.Read(entry.TriggerFired),
        >= Kind.SiteOrdered and <= Kind.HostingReleased => SiteEntryCodec.Read(entry),
        Kind.Assigned => RunEntryCodec.Read(entry.Assigned),
        Kind.Running => RunEntryCodec.Read(entry.Running),
        Kind.Finished => RunEntryCodec.Read(entry.Finished),
        _ => throw new FormatException("an entry is of a kind that this version does not know"),
    };
}
