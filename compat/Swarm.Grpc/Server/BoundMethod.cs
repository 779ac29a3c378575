using Grpc.AspNetCore.Server.Model;

namespace Swarm.Grpc.Server;

/// <summary>A method with its answer, no longer typed.</summary>
/// <param name="Path">The HTTP path.</param>
/// <param name="ClientStreams">Whether the request may take as long as it likes.</param>
/// <param name="Limits">The largest messages.</param>
/// <param name="AddTo">Registers it with Grpc.AspNetCore.</param>
internal sealed record BoundMethod(
    string Path, bool ClientStreams, GrpcLimits Limits, Action<ServiceMethodProviderContext<LayerService>> AddTo);
