using System.Buffers.Binary;
using Google.Protobuf;
using Swarm.Protocol;

namespace Swarm.Agent.Peers.Routing;

/// <summary>The messages that begin a hop. Nothing is read ahead, because the bytes after them are another's.</summary>
internal static class HopFraming
{
    private const int MaxBytes = 4096;

    internal static ValueTask WriteAsync(Stream to, IMessage message, CancellationToken cancellationToken)
    {
        byte[] frame = new byte[sizeof(int) + message.CalculateSize()];
        BinaryPrimitives.WriteInt32BigEndian(frame, frame.Length - sizeof(int));
        message.WriteTo(frame.AsSpan(sizeof(int)));
        return to.WriteAsync(frame, cancellationToken);
    }

    /// <exception cref="IOException">The connection is lost, or the message is malformed.</exception>
    internal static async Task<T> ReadAsync<T>(Stream from, MessageParser<T> parser, CancellationToken token)
        where T : class, IMessage<T>, new()
    {
        byte[] bytes = new byte[sizeof(int)];
        await from.ReadExactlyAsync(bytes, token);
        bytes = BinaryPrimitives.ReadInt32BigEndian(bytes) is >= 0 and <= MaxBytes and int sizeBytes
            ? new byte[sizeBytes] : throw new IOException("it sent a message that is too large");
        await from.ReadExactlyAsync(bytes, token);
        try
        {
            return WireParser.Parse(parser, bytes);
        }
        catch (FormatException malformed)
        {
            throw new IOException(malformed.Message, malformed);
        }
    }
}
