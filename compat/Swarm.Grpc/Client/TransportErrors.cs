using System.Security.Authentication;
using Grpc.Core;

namespace Swarm.Grpc.Client;

/// <summary>Reports a failed connection as UNAVAILABLE; the official client uses several codes.</summary>
internal static class TransportErrors
{
    /// <summary>Whether an exception is one by which the HTTP layer reports a failed call.</summary>
    internal static bool Covers(Exception exception) =>
        exception is HttpRequestException or IOException or OperationCanceledException or ObjectDisposedException;

    /// <summary>The status of a call that the transport interrupted.</summary>
    internal static GrpcStatus ToStatus(Exception exception, RpcException? reported, Uri address)
    {
        for (Exception? cause = exception; cause is not null; cause = cause.InnerException)
        {
            switch (cause)
            {
                case HttpProtocolException { ErrorCode: >= 0 and <= 13 } protocol:
                    return OfStreamError(protocol, reported, address);
                case AuthenticationException tls:
                    return Unreachable(address, $"TLS failed: {tls.Message} Check the certificates of both sides.");
                case TimeoutException:
                    return Unreachable(address, "the connection timed out.");
            }
        }

        if (exception is HttpRequestException http)
        {
            return OfRequestError(http, address);
        }

        return new GrpcStatus(
            GrpcStatusCode.Unavailable,
            $"The connection to {address} was lost: {exception.GetBaseException().Message}");
    }

    // PROTOCOL_ERROR (1) is how .NET reports a peer that answers no pings or does not speak HTTP/2.
    private static GrpcStatus OfStreamError(HttpProtocolException protocol, RpcException? reported, Uri address) => new(
        protocol.ErrorCode == 1
            ? GrpcStatusCode.Unavailable : reported?.Status.ToLayer().Code ?? GrpcStatusCode.Internal,
        $"The call to {address} was interrupted: {protocol.Message}");

    private static GrpcStatus OfRequestError(HttpRequestException http, Uri address) => http.HttpRequestError switch
    {
        HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError =>
            Unreachable(address, $"{http.GetBaseException().Message}. Is the server running at that address?"),
        HttpRequestError.VersionNegotiationError =>
            Unreachable(address, "the server does not speak HTTP/2."),
        HttpRequestError.InvalidResponse or HttpRequestError.HttpProtocolError =>
            Unreachable(address, $"it does not answer in HTTP/2 ({http.GetBaseException().Message})."),
        _ => Unreachable(address, http.GetBaseException().Message),
    };

    private static GrpcStatus Unreachable(Uri address, string why) =>
        new(GrpcStatusCode.Unavailable, $"Cannot call {address}: {why}");
}
