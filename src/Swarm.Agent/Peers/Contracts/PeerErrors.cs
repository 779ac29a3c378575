using System.Globalization;
using System.Net.Sockets;
using Grpc.Core;
using Swarm.Protocol;
using Swarm.Protocol.V1;
using ErrorCode = Swarm.Model.ErrorCode;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>Converts peer errors between gRPC statuses and user-facing exceptions.</summary>
internal static class PeerErrors
{
    /// <summary>Creates the exception that refuses a call.</summary>
    internal static RpcException Refusal(StatusCode status, ErrorCode code, string message)
    {
        Metadata trailers = [];
        trailers.Add(WireProtocol.CodeTrailer, ((int)code).ToString(CultureInfo.InvariantCulture));
        return new RpcException(new Status(status, message), trailers);
    }

    /// <summary>Encodes a refusal as the last message on a link.</summary>
    internal static LinkReply Write(RpcException refused) => new()
    {
        Refusal = new LinkReply.Types.Refusal
        {
            Status = (int)refused.StatusCode,
            Code = (int)(CodeOf(refused) ?? 0),
            Sentence = refused.Status.Detail,
        },
    };

    /// <summary>Decodes a refusal from a link.</summary>
    internal static RpcException Read(LinkReply.Types.Refusal refusal) =>
        Refusal((StatusCode)refusal.Status, (ErrorCode)refusal.Code, refusal.Sentence);

    /// <summary>Translates a failed call into a user-facing exception.</summary>
    internal static SwarmException Explain(string endpoint, RpcException failed)
    {
        ErrorCode? reported = CodeOf(failed);

        // The channel's text for a failed dial repeats the address and the advice.
        string? dial = failed.Status.DebugException is HttpRequestException { InnerException: SocketException cause }
            ? cause.Message : null;
        string detail = Printable.Of(dial ?? failed.Status.Detail, 400);
        return (reported, failed.StatusCode) switch
        {
            (_, StatusCode.Unauthenticated) => new SwarmException(
                ErrorCode.PeerRefused, $"the agent at {endpoint} refuses: {detail}", failed),
            ({ } code, _) => new SwarmException(code, $"the agent at {endpoint} refuses: {detail}", failed),
            (_, StatusCode.Unimplemented or StatusCode.Internal) => new RejectedServerException(
                $"the server at {endpoint} is not a compatible agent: {detail}", failed),
            _ => new SwarmException(
                ErrorCode.PeerUnreachable,
                $"the agent at {endpoint} cannot be reached ({detail}): start it, or check address and tunnel",
                failed),
        };
    }

    private static ErrorCode? CodeOf(RpcException failed) =>
        int.TryParse(failed.Trailers.GetValue(WireProtocol.CodeTrailer), NumberStyles.None, null, out int number)
        && Enum.IsDefined((ErrorCode)number)
            ? (ErrorCode)number
            : null;
}
