using Google.Protobuf.Reflection;

namespace Swarm.Grpc;

/// <summary>
/// Validates the bytes of a received message before the protobuf library parses them, because some malformed lengths
/// make it allocate gigabytes.
/// </summary>
/// <param name="message">The expected message type.</param>
/// <param name="bytes">The whole message.</param>
/// <exception cref="FormatException">The bytes are malformed; the call ends with INTERNAL.</exception>
[Obsolete("Use a Grpc.Core.Marshaller<T>.", DiagnosticId = "SWARM0002")]
public delegate void GrpcMessageGuard(MessageDescriptor message, ReadOnlySpan<byte> bytes);
