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
        return new RpcException(new Status(StatusOf(refusal.Code), refusal.Message, refusal), trailers);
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
