using System.Diagnostics.CodeAnalysis;
using System.Security.Authentication;
using Grpc.Core;

namespace Swarm.Protocol.Rpc;

/// <summary>
/// Describes a failed connection. Callers fail over and retry on UNAVAILABLE, but Grpc.Net.Client reports an
/// unanswered ping, a failed TLS handshake and a connect timeout under other codes, with exception names as the text.
/// </summary>
internal static class TransportFailure
{
    private const long Http2NoError = 0;
    private const long Http2ProtocolError = 1;

    /// <summary>Whether the exception comes from the HTTP layer.</summary>
    internal static bool Covers([NotNullWhen(true)] Exception? failure) =>
        failure is HttpRequestException or IOException or OperationCanceledException or ObjectDisposedException;

    /// <summary>The status of a call that the HTTP layer ended.</summary>
    /// <param name="failure">What the HTTP layer threw.</param>
    /// <param name="reported">The code that Grpc.Net.Client chose, if any.</param>
    /// <param name="address">The server.</param>
    internal static Status StatusOf(Exception failure, StatusCode? reported, Uri address)
    {
        for (Exception? cause = failure; cause is not null; cause = cause.InnerException)
        {
            switch (cause)
            {
                case HttpProtocolException { ErrorCode: Http2NoError }:
                    // A server that stops says this to the calls that are still open.
                    return new Status(StatusCode.Unavailable, $"The server at {address} has stopped.", failure);
                case HttpProtocolException { ErrorCode: > 0 and <= 13 } reset:
                    // PROTOCOL_ERROR is how .NET reports a peer that answers no pings or does not speak HTTP/2.
                    return new Status(
                        reset.ErrorCode == Http2ProtocolError
                            ? StatusCode.Unavailable : reported ?? StatusCode.Internal,
                        $"The call to {address} was interrupted: {reset.Message}",
                        failure);
                case AuthenticationException tls:
                    return CannotCall($"TLS failed: {tls.Message} Check the certificates of both sides.");
                case TimeoutException:
                    return CannotCall("the connection timed out.");
            }
        }

        string reason = failure.GetBaseException().Message;
        return (failure as HttpRequestException)?.HttpRequestError switch
        {
            null => new Status(StatusCode.Unavailable, $"The connection to {address} was lost: {reason}", failure),
            HttpRequestError.ConnectionError or HttpRequestError.NameResolutionError =>
                CannotCall($"{reason}. Is the server running at that address?"),
            HttpRequestError.VersionNegotiationError => CannotCall("the server does not speak HTTP/2."),
            HttpRequestError.InvalidResponse or HttpRequestError.HttpProtocolError =>
                CannotCall($"it does not answer in HTTP/2 ({reason})."),
            _ => CannotCall(reason),
        };

        Status CannotCall(string why) => new(StatusCode.Unavailable, $"Cannot call {address}: {why}", failure);
    }
}
