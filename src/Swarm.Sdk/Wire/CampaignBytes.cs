using Google.Protobuf;
using Swarm.Protocol;

namespace Swarm.Sdk.Wire;

/// <summary>Encodes and decodes campaigns.</summary>
internal static class CampaignBytes
{
    /// <summary>
    /// The maximum size of an inline campaign. A larger one is uploaded first and referenced by digest.
    /// </summary>
    internal const int MaxInline = CampaignLimits.MaxInlineBytes;

    /// <exception cref="SwarmException">The campaign exceeds a limit.</exception>
    internal static ReadOnlyMemory<byte> Encode(CampaignGraph graph) => CampaignCodec.Encode(graph);

    internal static byte[] Encode(ActivitySpec activity) => ActivityWriter.Write(activity).ToByteArray();

    /// <exception cref="SwarmException">The bytes are not a valid campaign.</exception>
    internal static CampaignGraph Decode(ReadOnlyMemory<byte> bytes) => CampaignCodec.Decode(bytes);

    /// <summary>The text of a sub-campaign file.</summary>
    internal static string ToJson(SubCampaign body) => SubCampaignFile.Write(body);
}
