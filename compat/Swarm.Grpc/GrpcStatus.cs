namespace Swarm.Grpc;

/// <summary>The final status of a call.</summary>
/// <param name="Code">The code, sent as <c>grpc-status</c>.</param>
/// <param name="Detail">The message, sent as <c>grpc-message</c>; any Unicode text, or empty.</param>
[Obsolete("Use Grpc.Core.Status.", DiagnosticId = "SWARM0002")]
public sealed record GrpcStatus(GrpcStatusCode Code, string Detail)
{
    /// <summary>The call succeeded.</summary>
    public static GrpcStatus Ok { get; } = new(GrpcStatusCode.Ok, "");
}
