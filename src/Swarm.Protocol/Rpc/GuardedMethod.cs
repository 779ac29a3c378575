using System.Buffers;
using Google.Protobuf;
using Grpc.Core;

namespace Swarm.Protocol.Rpc;

/// <summary>
/// Replaces the marshallers of a generated gRPC method with ones that run <see cref="WireParser.RequireShape"/> before
/// the protobuf parser sees a received message. Servers and clients both use it for every method.
/// </summary>
internal static class GuardedMethod
{
    /// <summary>The largest message that is sent or received: 4 MiB.</summary>
    internal const int MaxMessageBytes = 4 << 20;

    /// <summary>The same method with guarded marshallers.</summary>
    internal static Method<TRequest, TResponse> Of<TRequest, TResponse>(Method<TRequest, TResponse> method)
        where TRequest : class
        where TResponse : class =>
        new(
            method.Type, method.ServiceName, method.Name, Guarded<TRequest>.Of(method.RequestMarshaller),
            Guarded<TResponse>.Of(method.ResponseMarshaller));

    private static void Serialize(IMessage message, SerializationContext context)
    {
        int size = message.CalculateSize();
        if (size > MaxMessageBytes)
        {
            throw new RpcException(new Status(
                StatusCode.ResourceExhausted,
                $"A message of {size} bytes is to be sent; the limit is {MaxMessageBytes}. "
                + "Send less or raise the limit."));
        }

        context.SetPayloadLength(size);
        message.WriteTo(context.GetBufferWriter());
        context.Complete();
    }

    private static void RequireShape<T>(ReadOnlySequence<byte> payload)
    {
        if (payload.IsSingleSegment)
        {
            WireParser.RequireShape<T>(payload.FirstSpan);
            return;
        }

        int size = checked((int)payload.Length);
        byte[] contiguous = ArrayPool<byte>.Shared.Rent(size);
        try
        {
            payload.CopyTo(contiguous);
            WireParser.RequireShape<T>(contiguous.AsSpan(0, size));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(contiguous);
        }
    }

    private static T Deserialize<T>(DeserializationContext context, Marshaller<T> generated)
    {
        try
        {
            RequireShape<T>(context.PayloadAsReadOnlySequence());
            return generated.ContextualDeserializer(context);
        }
        catch (Exception malformed) when (malformed is FormatException or InvalidProtocolBufferException)
        {
            throw new RpcException(
                new Status(StatusCode.Internal, $"The bytes are not a {typeof(T).Name}: {malformed.Message}"));
        }
    }

    private static class Guarded<T>
        where T : class
    {
        private static Marshaller<T>? s_marshaller;

        internal static Marshaller<T> Of(Marshaller<T> generated) => s_marshaller ??= Marshallers.Create(
            (T message, SerializationContext context) => Serialize((IMessage)message, context),
            context => Deserialize(context, generated));
    }
}
