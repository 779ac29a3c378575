using Grpc.Core;

namespace Swarm.Agent.Rpc;

/// <summary>Shows every method to the gRPC server as one from <see cref="object"/> to <see cref="object"/>.</summary>
/// <remarks>
/// The native program would otherwise build all the server's generic types for each pair of messages, at every start.
/// </remarks>
internal static class Untyped
{
    internal static Method<object, object> Of<TRequest, TResponse>(Method<TRequest, TResponse> method)
        where TRequest : class
        where TResponse : class =>
        new(method.Type, method.ServiceName, method.Name, Of(method.RequestMarshaller), Of(method.ResponseMarshaller));

    // An async method that is generic would need its own types again.
#pragma warning disable VSTHRD002, VSTHRD103 // The handler has just begun the task, which is awaited first.
    internal static Task<object> ReplyAsync<T>(Task<T> reply)
        where T : class => ResultAsync(reply, static ended => ((Task<T>)ended).Result);

    private static async Task<object> ResultAsync(Task reply, Func<Task, object> result)
    {
        await reply;
        return result(reply);
    }
#pragma warning restore VSTHRD002, VSTHRD103

    private static Marshaller<object> Of<T>(Marshaller<T> typed)
        where T : class =>
        new((message, context) => typed.ContextualSerializer((T)message, context), typed.ContextualDeserializer);

    /// <summary>Gives a handler the requests with their type.</summary>
    internal sealed class Reader<T>(IAsyncStreamReader<object> requests) : IAsyncStreamReader<T>
    {
        public T Current => (T)requests.Current;

        public Task<bool> MoveNext(CancellationToken cancellationToken) => requests.MoveNext(cancellationToken);
    }

    /// <summary>Takes a handler's replies.</summary>
    internal sealed class Writer<T>(IServerStreamWriter<object> replies) : IServerStreamWriter<T>
        where T : class
    {
        public WriteOptions? WriteOptions
        {
            get => replies.WriteOptions;
            set => replies.WriteOptions = value;
        }

        public Task WriteAsync(T message) => replies.WriteAsync(message);

        public Task WriteAsync(T message, CancellationToken cancellationToken) =>
            replies.WriteAsync(message, cancellationToken);
    }
}
