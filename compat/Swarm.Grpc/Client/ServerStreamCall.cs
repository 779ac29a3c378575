using System.Runtime.CompilerServices;
using Google.Protobuf;
using Grpc.Core;

namespace Swarm.Grpc.Client;

/// <summary>
/// A server-streaming call, which can be enumerated once. Leaving the enumeration early cancels the call on both sides.
/// </summary>
/// <typeparam name="TRequest">The request type.</typeparam>
/// <typeparam name="TResponse">The response type.</typeparam>
/// <remarks>The enumeration throws <see cref="GrpcException"/> if the call does not end with OK.</remarks>
[Obsolete("Use Grpc.Core.AsyncServerStreamingCall<T>.", DiagnosticId = "SWARM0002")]
public sealed class ServerStreamCall<TRequest, TResponse> : IAsyncEnumerable<TResponse>
    where TRequest : class, IMessage<TRequest>
    where TResponse : class, IMessage<TResponse>
{
    private readonly Func<ClientCall> _begin;
    private readonly GrpcMethod<TRequest, TResponse> _method;
    private readonly TRequest _request;
    private ClientCall? _call;
    private int _enumerations;

    internal ServerStreamCall(
        Func<ClientCall> begin, GrpcMethod<TRequest, TResponse> method, TRequest request)
    {
        _begin = begin;
        _method = method;
        _request = request;
    }

    /// <summary>The response headers; empty until they arrive.</summary>
    public GrpcMetadata Headers => _call?.Headers ?? [];

    /// <summary>The trailers; empty until the enumeration ends.</summary>
    public GrpcMetadata Trailers => _call?.Trailers ?? [];

    /// <summary>Sends the request and enumerates the responses as they arrive.</summary>
    /// <param name="cancellationToken">Cancels the call, like the call's own token.</param>
    /// <exception cref="InvalidOperationException">The call was already enumerated.</exception>
    public IAsyncEnumerator<TResponse> GetAsyncEnumerator(CancellationToken cancellationToken = default)
    {
        if (Interlocked.Increment(ref _enumerations) > 1)
        {
            throw new InvalidOperationException($"{_method} was enumerated before; make a new call.");
        }

        return ReadAllAsync(cancellationToken).GetAsyncEnumerator(cancellationToken);
    }

    private async IAsyncEnumerable<TResponse> ReadAllAsync(
        [EnumeratorCancellation] CancellationToken cancellationToken)
    {
        using ClientCall call = _call = _begin();
        using CancellationTokenRegistration cancel = call.CancelWith(cancellationToken);
        using AsyncServerStreamingCall<TResponse> official = call.Start(_method.Official, _request);
        await call.ReadHeadersAsync(official.ResponseHeadersAsync).ConfigureAwait(false);
        while (await call.ReadAsync(official.ResponseStream, official.GetTrailers).ConfigureAwait(false) is { } message)
        {
            yield return message;
        }
    }
}
