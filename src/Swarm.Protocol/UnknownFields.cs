using System.Runtime.InteropServices;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Swarm.Model;

namespace Swarm.Protocol;

/// <summary>
/// Finds fields of a submitted campaign that this version does not know, which the parser would skip.
/// </summary>
/// <remarks>
/// This is a check for submissions only. A campaign that is in the log must be read as it always was, so
/// <see cref="CampaignCodec.Decode"/> goes on skipping unknown fields.
/// </remarks>
internal static class UnknownFields
{
    /// <summary>Refuses a campaign with an unknown field. Malformed bytes pass: decoding reports them.</summary>
    /// <param name="campaign">A serialized <see cref="V1.Campaign"/>.</param>
    /// <param name="agent">The agent's name and version, for the error.</param>
    /// <exception cref="SwarmException">There is one; <see cref="ErrorCode.CampaignInvalid"/>.</exception>
    internal static void RequireNone(ReadOnlyMemory<byte> campaign, string agent) =>
        RequireNone<V1.Campaign>(campaign, V1.Campaign.Descriptor, agent);

    /// <summary>The same for another message with activities.</summary>
    internal static void RequireNone<T>(ReadOnlyMemory<byte> campaign, MessageDescriptor descriptor, string agent)
        where T : IMessage<T>, new()
    {
        string? unknown;
        try
        {
            WireParser.RequireShape<T>(campaign.Span);
            ArraySegment<byte> bytes = MemoryMarshal.TryGetArray(campaign, out ArraySegment<byte> segment)
                ? segment : campaign.ToArray();
            using MemoryStream stream = new(bytes.Array ?? [], bytes.Offset, bytes.Count, writable: false);
            using CodedInputStream input = new(stream);
            unknown = Find(descriptor, input, bytes.Count);
        }
        catch (Exception malformed) when (malformed is FormatException or InvalidProtocolBufferException)
        {
            return;
        }

        if (unknown is not null)
        {
            throw new SwarmException(
                ErrorCode.CampaignInvalid,
                $"The campaign sets {unknown}, which {agent} does not know and would ignore. A newer SDK wrote it: "
                + "upgrade the agents, or use the SDK of their version.");
        }
    }

    private static string? Find(MessageDescriptor message, CodedInputStream input, long end, int depth = 0)
    {
        while (input.Position < end)
        {
            uint tag = input.ReadTag();
            int number = WireFormat.GetTagFieldNumber(tag);
            if (message.FindFieldByNumber(number) is not { } field)
            {
                return $"field {number} of {message.FullName}";
            }

            if (message == V1.Expansion.Descriptor && field.FieldType == FieldType.Bytes
                && WireFormat.GetTagWireType(tag) == WireFormat.WireType.LengthDelimited && depth < Expansion.MaxLevel)
            {
                byte[] body = input.ReadBytes().ToByteArray();
                WireParser.RequireShape<V1.SubCampaign>(body);
                using CodedInputStream inner = new(body);
                if (Find(V1.SubCampaign.Descriptor, inner, body.Length, depth + 1) is { } inBody)
                {
                    return inBody;
                }

                continue;
            }

            if (field.FieldType != FieldType.Message
                || WireFormat.GetTagWireType(tag) != WireFormat.WireType.LengthDelimited)
            {
                input.SkipLastField();
                continue;
            }

            int length = input.ReadLength();
            if (Find(field.MessageType, input, input.Position + length, depth) is { } nested)
            {
                return nested;
            }
        }

        return null;
    }
}
