namespace Swarm.Grpc;

/// <summary>
/// Message size limits. A larger message ends the call with RESOURCE_EXHAUSTED before memory is allocated for it.
/// </summary>
/// <param name="MaxSendSizeBytes">The largest encoded message to send, without its framing.</param>
/// <param name="MaxReceiveSizeBytes">The largest encoded message to receive, without its framing.</param>
[Obsolete("Use MaxSendMessageSize and MaxReceiveMessageSize of grpc-dotnet.", DiagnosticId = "SWARM0002")]
public sealed record GrpcLimits(int MaxSendSizeBytes, int MaxReceiveSizeBytes)
{
    /// <summary>4 MiB in each direction, which is stock gRPC's receive limit.</summary>
    public static GrpcLimits Default { get; } = new(4 << 20, 4 << 20);
}
