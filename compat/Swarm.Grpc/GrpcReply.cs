namespace Swarm.Grpc;

/// <summary>The response of a unary call, with its metadata.</summary>
/// <typeparam name="TResponse">The response type.</typeparam>
/// <param name="Message">The response.</param>
/// <param name="Headers">The response headers.</param>
/// <param name="Trailers">The trailers.</param>
[Obsolete("Use Grpc.Core.AsyncUnaryCall<T>.", DiagnosticId = "SWARM0002")]
public sealed record GrpcReply<TResponse>(TResponse Message, GrpcMetadata Headers, GrpcMetadata Trailers);
