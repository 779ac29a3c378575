using Google.Protobuf;
using Grpc.Core;

namespace Swarm.Grpc.Server;

/// <summary>Configures a server's methods, authorisation rules and message size limits.</summary>
[Obsolete("Use a generated service base class with Grpc.AspNetCore.", DiagnosticId = "SWARM0002")]
public sealed class GrpcServiceBuilder
{
    private readonly List<BoundMethod> _methods = [];
    private readonly List<Func<ServerCall, GrpcStatus?>> _rules = [];
    private GrpcLimits _limits = GrpcLimits.Default;

    internal IReadOnlyList<BoundMethod> Methods => _methods;

    internal IReadOnlyList<Func<ServerCall, GrpcStatus?>> Rules => _rules;

    internal Action<GrpcStatus>? Ended { get; private set; }

    /// <summary>
    /// Sets the message size limits of the methods added after this call. Default: 4 MiB in each direction.
    /// </summary>
    public GrpcServiceBuilder WithLimits(GrpcLimits limits)
    {
        _limits = limits;
        return this;
    }

    /// <summary>
    /// Adds an authorisation rule, which runs before any method of this builder and before its request is read.
    /// </summary>
    /// <param name="decide">Returns null to allow the call, or a status to reject it. Rules run in order.</param>
    public GrpcServiceBuilder Authorize(Func<ServerCall, GrpcStatus?> decide)
    {
        _rules.Add(decide);
        return this;
    }

    /// <summary>Adds a callback that receives each call's final status before the client does.</summary>
    /// <param name="hear">The callback. It must not block.</param>
    public GrpcServiceBuilder OnEnded(Action<GrpcStatus> hear)
    {
        Ended += hear;
        return this;
    }

    /// <summary>Adds a unary method.</summary>
    /// <param name="method">The method.</param>
    /// <param name="answer">
    /// Returns the response, or throws <see cref="GrpcException"/> with the status to send.
    /// </param>
    /// <param name="limits">The method's message size limits; null for the builder's.</param>
    public GrpcServiceBuilder Unary<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method,
        Func<TRequest, ServerCall, Task<TResponse>> answer,
        GrpcLimits? limits = null)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        Add(method, GrpcMethodKind.Unary, limits, async (call, requests, responses) =>
        {
            TRequest request = await CallBodies.ReadSingleAsync(call, requests).ConfigureAwait(false);
            TResponse response = await answer(request, call).ConfigureAwait(false);
            await CallBodies.WriteAsync(call, responses, response).ConfigureAwait(false);
        });

    /// <summary>Adds a server-streaming method.</summary>
    /// <param name="method">The method.</param>
    /// <param name="answer">Yields the responses, each of which is sent at once.</param>
    /// <param name="limits">The method's message size limits; null for the builder's.</param>
    public GrpcServiceBuilder ServerStreaming<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method,
        Func<TRequest, ServerCall, IAsyncEnumerable<TResponse>> answer,
        GrpcLimits? limits = null)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        Add(method, GrpcMethodKind.ServerStreaming, limits, async (call, requests, responses) =>
        {
            TRequest request = await CallBodies.ReadSingleAsync(call, requests).ConfigureAwait(false);
            await CallBodies.WriteAllAsync(call, responses, answer(request, call)).ConfigureAwait(false);
        });

    /// <summary>Adds a client-streaming method.</summary>
    /// <param name="method">The method.</param>
    /// <param name="answer">Returns the response. It may leave requests unread.</param>
    /// <param name="limits">The method's message size limits; null for the builder's.</param>
    public GrpcServiceBuilder ClientStreaming<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method,
        Func<IAsyncEnumerable<TRequest>, ServerCall, Task<TResponse>> answer,
        GrpcLimits? limits = null)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        Add(method, GrpcMethodKind.ClientStreaming, limits, async (call, requests, responses) =>
        {
            IAsyncEnumerable<TRequest> incoming =
                CallBodies.ReadAllAsync(call, requests, CancellationToken.None);
            TResponse response = await answer(incoming, call).ConfigureAwait(false);
            await CallBodies.WriteAsync(call, responses, response).ConfigureAwait(false);
        });

    /// <summary>Adds a duplex method.</summary>
    /// <param name="method">The method.</param>
    /// <param name="answer">Yields the responses, independently of the requests. The call ends when they end.</param>
    /// <param name="limits">The method's message size limits; null for the builder's.</param>
    public GrpcServiceBuilder Duplex<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method,
        Func<IAsyncEnumerable<TRequest>, ServerCall, IAsyncEnumerable<TResponse>> answer,
        GrpcLimits? limits = null)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse> =>
        Add(method, GrpcMethodKind.Duplex, limits, (call, requests, responses) =>
        {
            IAsyncEnumerable<TRequest> incoming =
                CallBodies.ReadAllAsync(call, requests, CancellationToken.None);
            return CallBodies.WriteAllAsync(call, responses, answer(incoming, call));
        });

    private GrpcServiceBuilder Add<TRequest, TResponse>(
        GrpcMethod<TRequest, TResponse> method,
        GrpcMethodKind kind,
        GrpcLimits? limits,
        Func<ServerCall, IAsyncStreamReader<TRequest>, IServerStreamWriter<TResponse>, Task> body)
        where TRequest : class, IMessage<TRequest>
        where TResponse : class, IMessage<TResponse>
    {
        method.Require(method.Kind == kind, kind.ToString());
        GrpcLimits chosen = limits ?? _limits;
        _methods.Add(new BoundMethod(
            method.Path,
            method.Descriptor.IsClientStreaming,
            chosen,
            official => official.AddDuplexStreamingMethod(
                method.Official,
                [],
                (service, requests, responses, context) =>
                    service.RunAsync(context, chosen, call => body(call, requests, responses)))));
        return this;
    }
}
