namespace Swarm.Grpc;

/// <summary>The options of one call. All are optional.</summary>
[Obsolete("Use Grpc.Core.CallOptions.", DiagnosticId = "SWARM0002")]
public sealed record GrpcCallOptions
{
    /// <summary>No metadata, no deadline, the channel's limits.</summary>
    public static GrpcCallOptions Default { get; } = new();

    /// <summary>Metadata sent with the call; null for none.</summary>
    public GrpcMetadata? Metadata { get; init; }

    /// <summary>The time limit of the whole call, sent to the server as its deadline; null for none.</summary>
    public TimeSpan? Timeout { get; init; }

    /// <summary>The message size limits of this call; null for the channel's.</summary>
    public GrpcLimits? Limits { get; init; }
}
