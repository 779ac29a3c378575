using System.Buffers;
using System.Buffers.Binary;
using System.IO.Pipelines;
using Google.Protobuf;
using Swarm.Protocol;

namespace Swarm.Agent.Peers.Links;

/// <summary>Link framing: a four-byte big-endian length followed by the message.</summary>
internal static class LinkFraming
{
    /// <summary>The maximum message size.</summary>
    internal const int MaxBytes = 4 * 1024 * 1024;

    private const int PrefixBytes = sizeof(int);

    /// <summary>Writes and flushes a message.</summary>
    /// <exception cref="IOException">The connection is lost.</exception>
    internal static async ValueTask WriteAsync(PipeWriter to, IMessage message, CancellationToken cancellationToken)
    {
        int sizeBytes = message.CalculateSize();
        BinaryPrimitives.WriteInt32BigEndian(to.GetSpan(PrefixBytes), sizeBytes);
        to.Advance(PrefixBytes);
        message.WriteTo(to);
        await to.FlushAsync(cancellationToken);
    }

    /// <summary>Reads the next message; null if the peer closed the connection.</summary>
    /// <exception cref="FormatException">The message is malformed or too large.</exception>
    /// <exception cref="IOException">The connection is lost.</exception>
    internal static async ValueTask<T?> ReadAsync<T>(
        PipeReader from, MessageParser<T> parser, int maxBytes, CancellationToken cancellationToken)
        where T : class, IMessage<T>, new()
    {
        while (true)
        {
            ReadResult read = await from.ReadAsync(cancellationToken);
            ReadOnlySequence<byte> bytes = read.Buffer;
            if (TryReadFrame(ref bytes, maxBytes, out ReadOnlySequence<byte> message))
            {
                T whole = Parse(parser, message);
                from.AdvanceTo(bytes.Start);
                return whole;
            }

            from.AdvanceTo(bytes.Start, bytes.End);
            if (read.IsCompleted)
            {
                return null;
            }
        }
    }

    private static bool TryReadFrame(
        ref ReadOnlySequence<byte> bytes, int maxBytes, out ReadOnlySequence<byte> message)
    {
        message = default;
        SequenceReader<byte> reader = new(bytes);
        if (!reader.TryReadBigEndian(out int sizeBytes))
        {
            return false;
        }

        if ((uint)sizeBytes > maxBytes)
        {
            throw new FormatException($"a message of {(uint)sizeBytes} bytes exceeds the limit of {maxBytes}");
        }

        if (reader.Remaining < sizeBytes)
        {
            return false;
        }

        message = bytes.Slice(PrefixBytes, sizeBytes);
        bytes = bytes.Slice(message.End);
        return true;
    }

    private static T Parse<T>(MessageParser<T> parser, ReadOnlySequence<byte> bytes)
        where T : class, IMessage<T>, new() =>
        WireParser.Parse(parser, bytes.IsSingleSegment ? bytes.FirstSpan : bytes.ToArray());
}
