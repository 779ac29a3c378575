using Swarm.Core.Authorisation;
using Swarm.Core.Messages;

namespace Swarm.Agent.Wire;

/// <summary>A decoded log entry: complete, a part of a large campaign, or a reference to such parts.</summary>
internal abstract record DecodedEntry
{
    private DecodedEntry()
    {
    }

    /// <summary>A self-contained entry.</summary>
    internal sealed record Complete(LogEntry Entry) : DecodedEntry;

    /// <summary>
    /// A submission whose campaign is stored in earlier entries. Pass their concatenated bytes to
    /// <see cref="LogEntryCodec.Decode(InParts, ReadOnlyMemory{byte})"/>.
    /// </summary>
    /// <param name="Digest">The digest of the bytes.</param>
    /// <param name="SizeBytes">Their size, which is within the limit.</param>
    /// <param name="Sequences">The sequence numbers of the parts, in byte order.</param>
    /// <param name="Owner">The campaign's owner.</param>
    internal sealed record InParts(
        Digest Digest, long SizeBytes, IReadOnlyList<ulong> Sequences, CampaignOwner Owner) : DecodedEntry
    {
        /// <summary>The rest of the entry if the bytes are an append; null if they are a campaign.</summary>
        internal Protocol.V1.PoolEntry.Types.CampaignAppended? Append { get; init; }
    }

    /// <summary>A part of a campaign that a later entry submits.</summary>
    internal sealed record Part(ReadOnlyMemory<byte> Content) : DecodedEntry;
}
