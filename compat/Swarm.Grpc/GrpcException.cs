namespace Swarm.Grpc;

/// <summary>A call did not end with OK. Clients throw it, and server methods throw it to choose their status.</summary>
[Obsolete("Use Grpc.Core.RpcException.", DiagnosticId = "SWARM0002")]
public sealed class GrpcException : Exception
{
    /// <summary>Creates the exception from a status.</summary>
    /// <param name="status">The call's status; never OK.</param>
    /// <param name="trailers">The trailers that were received or are to be sent; null for none.</param>
    /// <param name="cause">The transport's exception, if any.</param>
    public GrpcException(GrpcStatus status, GrpcMetadata? trailers = null, Exception? cause = null)
        : base($"{status.Code}: {status.Detail}", cause)
    {
        Status = status;
        Trailers = trailers ?? [];
    }

    /// <summary>Creates the exception from a code and a message.</summary>
    /// <param name="code">The status code; never OK.</param>
    /// <param name="detail">The message, which should name the remedy.</param>
    public GrpcException(GrpcStatusCode code, string detail)
        : this(new GrpcStatus(code, detail))
    {
    }

    /// <summary>The call's status.</summary>
    public GrpcStatus Status { get; }

    /// <summary>The code of <see cref="Status"/>, for exception filters.</summary>
    public GrpcStatusCode Code => Status.Code;

    /// <summary>The trailers; empty if there were none.</summary>
    public GrpcMetadata Trailers { get; }
}
