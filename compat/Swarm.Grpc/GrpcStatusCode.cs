namespace Swarm.Grpc;

/// <summary>The gRPC status codes, with their wire numbers.</summary>
[Obsolete("Use Grpc.Core.StatusCode.", DiagnosticId = "SWARM0002")]
public enum GrpcStatusCode
{
    /// <summary>The call succeeded.</summary>
    Ok = 0,

    /// <summary>The call was cancelled, usually by its caller.</summary>
    Cancelled = 1,

    /// <summary>An error that no other code describes.</summary>
    Unknown = 2,

    /// <summary>The request is invalid regardless of the server's state.</summary>
    InvalidArgument = 3,

    /// <summary>The deadline passed. The call may still have taken effect.</summary>
    DeadlineExceeded = 4,

    /// <summary>The requested entity does not exist.</summary>
    NotFound = 5,

    /// <summary>The entity to create already exists.</summary>
    AlreadyExists = 6,

    /// <summary>The caller is authenticated but lacks permission.</summary>
    PermissionDenied = 7,

    /// <summary>A quota, a size limit or storage is exhausted.</summary>
    ResourceExhausted = 8,

    /// <summary>The system is not in the required state; do not retry until it is.</summary>
    FailedPrecondition = 9,

    /// <summary>The call conflicted with another; retry at a higher level.</summary>
    Aborted = 10,

    /// <summary>A position is outside the valid range.</summary>
    OutOfRange = 11,

    /// <summary>The server has no such method, or not this variant of it.</summary>
    Unimplemented = 12,

    /// <summary>An invariant of the server or the protocol was violated.</summary>
    Internal = 13,

    /// <summary>The server is unavailable; a retry may succeed.</summary>
    Unavailable = 14,

    /// <summary>Data was irrecoverably lost or corrupted.</summary>
    DataLoss = 15,

    /// <summary>The caller is not authenticated.</summary>
    Unauthenticated = 16,
}
