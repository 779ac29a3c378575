using System.Buffers;
using System.Diagnostics.CodeAnalysis;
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
        new(method.Type, method.ServiceName, method.Name, Guarded<TRequest>.Marshaller, Guarded<TResponse>.Marshaller);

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

    private static T Deserialize<T>(ReadOnlySequence<byte> payload)
    {
        if (payload.IsSingleSegment)
        {
            return Parse<T>(payload.FirstSpan);
        }

        int size = checked((int)payload.Length);
        byte[] contiguous = ArrayPool<byte>.Shared.Rent(size);
        try
        {
            payload.CopyTo(contiguous);
            return Parse<T>(contiguous.AsSpan(0, size));
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(contiguous);
        }
    }

    [UnconditionalSuppressMessage("Trimming", "IL2091", Justification = "Reflected.xml keeps the messages.")]
    private static T Parse<T>(ReadOnlySpan<byte> bytes)
    {
        try
        {
            WireParser.RequireShape<T>(bytes);
            T message = Activator.CreateInstance<T>();
            ((IMessage)message!).MergeFrom(bytes);
            return message;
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
        internal static Marshaller<T> Marshaller { get; } = Marshallers.Create(
            (T message, SerializationContext context) => Serialize((IMessage)message, context),
            context => Deserialize<T>(context.PayloadAsReadOnlySequence()));
    }
}
