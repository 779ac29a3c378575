using System.Collections;
using System.Globalization;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Swarm.Tests;

/// <summary>Mutates valid messages for fuzzing.</summary>
internal static class MessageMutator
{
    /// <summary>The number of seeds for each fuzz test: <c>SWARM_FUZZ</c>, or 2.</summary>
    internal static int Seeds =>
        int.Parse(Environment.GetEnvironmentVariable("SWARM_FUZZ") ?? "2", CultureInfo.InvariantCulture);

    /// <summary>Flips bits in a message, truncates it, or sets a field to a boundary value.</summary>
    internal static byte[] Mutate(byte[] good, MessageParser parser, Random random)
    {
        byte[] bytes = [.. good];
        switch (random.Next(3))
        {
            case 0 when bytes.Length > 0:
                for (int flips = random.Next(1, 4); flips > 0; flips--)
                {
                    bytes[random.Next(bytes.Length)] ^= (byte)(1 << random.Next(8));
                }

                return bytes;
            case 1:
                return bytes[..random.Next(bytes.Length)];
            default:
                return Mutate(parser.ParseFrom(bytes), (random.Next(), random.Next(), random.Next(), random.Next()))
                    .ToByteArray();
        }
    }

    /// <summary>Mutates the one field that the choice selects.</summary>
    internal static T Mutate<T>(T message, (int Part, int Field, int Value, int Place) choice)
        where T : IMessage
    {
        // Each message type is equally likely, however many instances it has.
        IMessage[][] kinds = [.. PartsOf(message).GroupBy(part => part.Descriptor).Select(kind => kind.ToArray())];
        IMessage[] kind = kinds[choice.Part % kinds.Length];
        IMessage part = kind[choice.Place % kind.Length];
        IList<FieldDescriptor> fields = part.Descriptor.Fields.InDeclarationOrder();
        FieldDescriptor field = fields.Count > 0 ? fields[choice.Field % fields.Count] : null!;
        if (field is null || field.IsMap)
        {
            return message;
        }

        object? edge = EdgeOf(field, choice.Value);
        if (field.IsRepeated)
        {
            MutateList((IList)field.Accessor.GetValue(part), edge, choice.Place);
        }
        else if (edge is null)
        {
            field.Accessor.Clear(part);
        }
        else
        {
            field.Accessor.SetValue(part, edge);
        }

        return message;
    }

    private static void MutateList(IList list, object? edge, int place)
    {
        if (list.Count > 0 && (edge is null || place % 3 == 0))
        {
            list.RemoveAt(place / 3 % list.Count);
        }
        else if (list.Count > 0 && place % 3 == 1)
        {
            list[place / 3 % list.Count] = edge;
        }
        else if (edge is not null)
        {
            list.Add(edge);
        }
    }

    private static object? EdgeOf(FieldDescriptor field, int choice) => field.FieldType switch
    {
        FieldType.Int32 => new object?[] { -1, int.MinValue, int.MaxValue, 1, null }[choice % 5],
        FieldType.Int64 => new object?[] { -1L, long.MinValue, long.MaxValue, 1L, null }[choice % 5],
        FieldType.UInt64 => new object?[] { ulong.MaxValue, 1UL, null }[choice % 3],
        FieldType.Bool => choice % 2 == 0,
        FieldType.String => new object?[] { "", "\0", "A b", "../..", "://x", "@", null }[choice % 7],
        FieldType.Bytes => new object?[] { ByteString.Empty, ByteString.CopyFrom(new byte[33]), null }[choice % 3],
        FieldType.Enum => Enum.ToObject(field.EnumType.ClrType, new[] { -1, 1, 99 }[choice % 3]),
        FieldType.Message when choice % 2 == 0 => field.MessageType.Parser.ParseFrom(ByteString.Empty),
        _ => null,
    };

    private static IEnumerable<IMessage> PartsOf(IMessage message)
    {
        yield return message;
        foreach (FieldDescriptor field in message.Descriptor.Fields.InDeclarationOrder())
        {
            bool holdsMessages = field.FieldType == FieldType.Message && !field.IsMap;
            IEnumerable<IMessage> inner = (holdsMessages ? field.Accessor.GetValue(message) : null) switch
            {
                IMessage one => [one],
                IEnumerable many => many.Cast<IMessage>(),
                _ => [],
            };
            foreach (IMessage part in inner.SelectMany(PartsOf))
            {
                yield return part;
            }
        }
    }
}
