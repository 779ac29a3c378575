using System.Buffers;
using System.Runtime.InteropServices;
using Google.Protobuf;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>
/// Converts campaigns between the validated DAG and their serialized form. Encoding is deterministic, because the
/// digest of the bytes distinguishes a repeated submission from a conflicting one.
/// </summary>
public static class CampaignCodec
{
    /// <summary>Decodes and validates a serialized <see cref="V1.Campaign"/>.</summary>
    /// <exception cref="CampaignInvalidException">The campaign is invalid; all problems are listed.</exception>
    /// <exception cref="SwarmException">
    /// It exceeds a limit (<see cref="ErrorCode.CampaignTooLarge"/>), or the bytes are not a campaign
    /// (<see cref="ErrorCode.CampaignInvalid"/>).
    /// </exception>
    public static CampaignGraph Decode(ReadOnlyMemory<byte> bytes)
    {
        CampaignLimits.RequireEncodedSize(bytes.Length);
        ArraySegment<byte> array = MemoryMarshal.TryGetArray(bytes, out ArraySegment<byte> segment)
            ? segment
            : new ArraySegment<byte>(bytes.ToArray());
        CampaignReader reader = new();
        try
        {
            WireParser.RequireShape<V1.Campaign>(bytes.Span);
            using CodedInputStream input = new(array.Array ?? [], array.Offset, array.Count);
            reader.Read(input);
        }
        catch (Exception bad) when (bad is FormatException or InvalidProtocolBufferException)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"The {bytes.Length} bytes are not a campaign: serialize it with the SDK of this version.",
                bad);
        }

        return reader.Check();
    }

    /// <summary>Serializes a campaign as a <see cref="V1.Campaign"/>.</summary>
    /// <exception cref="SwarmException">It exceeds a limit (<see cref="ErrorCode.CampaignTooLarge"/>).</exception>
    public static ReadOnlyMemory<byte> Encode(CampaignGraph graph)
    {
        ArrayBufferWriter<byte> bytes = new();
        new V1.Campaign { Id = graph.Id.Text, Name = graph.Name }.WriteTo(bytes);

        // Concatenated protobuf messages merge into one, so a large campaign is never held in memory twice.
        V1.Campaign piece = new();
        foreach (ActivitySpec activity in graph.Activities)
        {
            piece.Activities.Clear();
            piece.Activities.Add(ActivityWriter.Write(activity));
            piece.WriteTo(bytes);
            CampaignLimits.RequireEncodedSize(bytes.WrittenCount);
        }

        piece.Activities.Clear();
        piece.Files.AddRange(graph.Files.Select(ActivityWriter.Write));
        piece.Priority = graph.Settings.Priority;
        piece.ResumeFrom = graph.Settings.ResumeFrom?.Text ?? "";
        ActivityWriter.WritePairs(graph.Settings.Metadata, piece.Metadata);
        piece.InputMetadata.AddRange(graph.Settings.InputMetadata.Select(ActivityWriter.Write));
        piece.StaysAtSite = graph.Settings.StaysAtSite;
        piece.KeptAtSite.AddRange(graph.Settings.KeptAtSite.Select(ActivityWriter.TextOf));
        piece.Open = graph.Settings.IsOpen;
        piece.Launch = LaunchCodec.Encode(graph.Settings.Launch);
        piece.StopAfterFailures = graph.Settings.StopAfterFailures;
        piece.KeepsResults = graph.Settings.KeepsResults;
        piece.Continues = graph.Settings.Continues?.Text ?? "";
        piece.WriteTo(bytes);
        CampaignLimits.RequireEncodedSize(bytes.WrittenCount);
        return bytes.WrittenMemory;
    }
}
