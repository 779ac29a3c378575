using Swarm.Agent.Storage.Content;
using Swarm.Protocol;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>Encodes copy sets for peers. The owner is left out, because each agent reads it from the log.</summary>
internal static class CopySetCodec
{
    internal static V1.CopySet Write(CopySet set) => new()
    {
        CampaignId = set.Campaign.Text,
        List = ModelCodec.Encode(set.List),
        Count = set.Count,
        SizeBytes = set.Bytes,
        Origin = set.Origin?.Text ?? "",
        NeedsSpareSpace = set.NeedsSpareSpace,
        NeedsSync = set.NeedsSync,
    };

    /// <exception cref="FormatException">A field is malformed.</exception>
    internal static CopySet Read(V1.CopySet wire) =>
        wire is { Count: >= 0 and <= ActivitySpec.MaxCopies, SizeBytes: >= 0 }
            ? new CopySet(
                CampaignId.Parse(wire.CampaignId),
                ModelCodec.Decode(wire.List),
                wire.Count,
                wire.SizeBytes,
                "",
                wire.Origin.Length == 0 ? null : AgentId.Parse(wire.Origin))
            {
                NeedsSpareSpace = wire.NeedsSpareSpace,
                NeedsSync = wire.NeedsSync,
            }
            : throw new FormatException("the count or the size of a copy set is out of range");
}
