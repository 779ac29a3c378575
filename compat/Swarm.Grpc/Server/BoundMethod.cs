using Grpc.AspNetCore.Server.Model;

namespace Swarm.Grpc.Server;

/// <summary>A method and its handler, with the message types erased.</summary>
/// <param name="Path">The HTTP path.</param>
/// <param name="ClientStreams">Whether the client streams, which exempts it from the minimum data rate.</param>
/// <param name="Limits">The message size limits.</param>
/// <param name="AddTo">Registers it with Grpc.AspNetCore.</param>
internal sealed record BoundMethod(
    string Path, bool ClientStreams, GrpcLimits Limits, Action<ServiceMethodProviderContext<LayerService>> AddTo);
