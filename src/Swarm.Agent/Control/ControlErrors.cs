using System.Globalization;
using Grpc.Core;
using Swarm.Protocol;

namespace Swarm.Agent.Control;

/// <summary>Converts a <see cref="SwarmException"/> to a gRPC status, with the error code in a trailer.</summary>
internal static class ControlErrors
{
    internal static RpcException ToGrpc(SwarmException refusal)
    {
        Metadata trailers = [];
        trailers.Add(WireProtocol.CodeTrailer, WireProtocol.TextOf(refusal.Code));
        if (refusal.ReceivedBytes is { } bytes)
        {
            trailers.Add(WireProtocol.ReceivedTrailer, bytes.ToString(CultureInfo.InvariantCulture));
        }

        return new RpcException(new Status(StatusOf(refusal.Code), refusal.Message, refusal), trailers);
    }

    /// <summary>The refusal of an agent that has not replayed the log. Clients treat it like a short outage.</summary>
    internal static RpcException Starting()
    {
        RpcException refusal = ToGrpc(new SwarmException(
            ErrorCode.NotReady,
            "the agent is starting and has not read the log yet, or is upgrading it: try again soon. 'swarm status' "
            + "shows what it waits for"));
        refusal.Trailers.Add(WireProtocol.StartingTrailer, "1");
        return refusal;
    }

    private static StatusCode StatusOf(ErrorCode code) => code switch
    {
        ErrorCode.CampaignInvalid or ErrorCode.BadReference or ErrorCode.CampaignTooLarge =>
            StatusCode.InvalidArgument,
        ErrorCode.CampaignConflict => StatusCode.AlreadyExists,
        ErrorCode.UnknownCampaign or ErrorCode.UnknownActivity or ErrorCode.InputMissing => StatusCode.NotFound,
        ErrorCode.LostFromLog => StatusCode.NotFound,
        ErrorCode.NobodyCanRun or ErrorCode.NotDurable => StatusCode.FailedPrecondition,
        ErrorCode.PoolFull or ErrorCode.DiskFull => StatusCode.ResourceExhausted,
        ErrorCode.PeerRefused or ErrorCode.NotAllowed => StatusCode.PermissionDenied,
        _ => StatusCode.Unavailable,
    };
}
