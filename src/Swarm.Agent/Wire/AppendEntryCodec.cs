using Google.Protobuf;
using Swarm.Core.Messages;
using Swarm.Protocol;
using Raw = Swarm.Protocol.V1.PoolEntry.Types;

namespace Swarm.Agent.Wire;

/// <summary>Encodes and decodes the entry of an append (proto/swarm/v1/pool.proto).</summary>
internal static class AppendEntryCodec
{
    internal static Raw.CampaignAppended Write(LogEntry.CampaignAppended entry) => new()
    {
        Append = UnsafeByteOperations.UnsafeWrap(entry.Bytes.IsEmpty ? AppendCodec.Encode(entry.Append) : entry.Bytes),
        Asker = OwnerCodec.Write(entry.Requester),
        Attempt = entry.Attempt?.Number ?? 0,
    };

    /// <param name="wire">The entry.</param>
    /// <param name="bytes">Its append, which may have been in parts.</param>
    /// <exception cref="FormatException">It is malformed.</exception>
    /// <exception cref="CampaignInvalidException">An activity cannot be read.</exception>
    internal static LogEntry.CampaignAppended Read(Raw.CampaignAppended wire, ReadOnlyMemory<byte> bytes) =>
        Read(bytes) with
        {
            Requester = OwnerCodec.Read(wire.Asker),
            Attempt = wire.Attempt > 0 ? new Attempt(wire.Attempt) : null,
        };

    /// <inheritdoc cref="Read(Raw.CampaignAppended, ReadOnlyMemory{byte})"/>
    internal static LogEntry.CampaignAppended Read(ReadOnlyMemory<byte> bytes) =>
        new(AppendCodec.Decode(bytes.Span), Digest.Of(bytes.Span), bytes.Length) { Bytes = bytes };
}
