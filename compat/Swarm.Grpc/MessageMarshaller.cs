using System.Buffers;
using Google.Protobuf;
using Google.Protobuf.Reflection;
using Grpc.Core;

namespace Swarm.Grpc;

/// <summary>Protobuf marshallers that run a <see cref="GrpcMessageGuard"/> before the parser.</summary>
internal static class MessageMarshaller
{
    internal static Marshaller<T> Create<T>(MessageDescriptor descriptor, GrpcMessageGuard guard)
        where T : class, IMessage<T> => Marshallers.Create(
        (T message, SerializationContext context) =>
        {
            context.SetPayloadLength(message.CalculateSize());
            message.WriteTo(context.GetBufferWriter());
            context.Complete();
        },
        context =>
        {
            ReadOnlySequence<byte> payload = context.PayloadAsReadOnlySequence();
            ReadOnlySpan<byte> bytes = payload.IsSingleSegment ? payload.FirstSpan : payload.ToArray();
            try
            {
                guard(descriptor, bytes);
                return (T)descriptor.Parser.ParseFrom(bytes);
            }
            catch (Exception malformed) when (malformed is FormatException or InvalidProtocolBufferException)
            {
                throw new RpcException(
                    new Status(StatusCode.Internal, $"The bytes are not a {typeof(T).Name}: {malformed.Message}"));
            }
        });

    /// <summary>Refuses a message above the limit before it is sent, which leaves its call usable.</summary>
    /// <exception cref="GrpcException">The message is too large.</exception>
    internal static void RequireSize(IMessage message, GrpcLimits limits)
    {
        int size = message.CalculateSize();
        if (size > limits.MaxSendSizeBytes)
        {
            throw new GrpcException(
                GrpcStatusCode.ResourceExhausted,
                $"A message of {size} bytes is to be sent; the limit is {limits.MaxSendSizeBytes}. "
                + "Send less or raise the limit.");
        }
    }
}
