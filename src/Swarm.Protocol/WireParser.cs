using System.Collections.Concurrent;
using Google.Protobuf;
using Google.Protobuf.Reflection;

namespace Swarm.Protocol;

/// <summary>
/// Parses untrusted protobuf messages. Use it instead of the protobuf library alone, which mishandles some malformed
/// lengths.
/// </summary>
public static class WireParser
{
    private static readonly ConcurrentDictionary<MessageDescriptor, WireShape> s_shapes = new();

    /// <summary>Parses one message from all of the bytes.</summary>
    /// <exception cref="FormatException">The bytes are not such a message.</exception>
    public static T Parse<T>(MessageParser<T> parser, ReadOnlySpan<byte> bytes)
        where T : IMessage<T>, new()
    {
        RequireShape<T>(bytes);
        try
        {
            return parser.ParseFrom(bytes);
        }
        catch (InvalidProtocolBufferException bad)
        {
            throw new FormatException($"the bytes are not a {typeof(T).Name}: {bad.Message}", bad);
        }
    }

    /// <summary>
    /// Rejects bytes with an invalid length field for this message type. Call it before parsing by any other means.
    /// </summary>
    /// <exception cref="FormatException">A length is invalid.</exception>
    public static void RequireShape(MessageDescriptor message, ReadOnlySpan<byte> bytes) =>
        Require(s_shapes.GetOrAdd(message, WireShape.Of), message.Name, bytes);

    /// <summary>Rejects bytes with an invalid length field for this message type.</summary>
    /// <exception cref="FormatException">A length is invalid.</exception>
    internal static void RequireShape<T>(ReadOnlySpan<byte> bytes) => Require(Shape<T>.Value, typeof(T).Name, bytes);

    private static void Require(WireShape shape, string name, ReadOnlySpan<byte> bytes)
    {
        if (!shape.Fits(bytes))
        {
            throw new FormatException($"the bytes are not a {name}: a length in them is wrong");
        }
    }

    /// <summary>Caches the shape of a message type.</summary>
    private static class Shape<T>
    {
        internal static WireShape Value { get; } = WireShape.Of(typeof(T));
    }
}
