using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Swarm.Grpc.Server;

/// <summary>Maps gRPC methods to Kestrel routes.</summary>
[Obsolete("Use MapGrpcService<T> of Grpc.AspNetCore.", DiagnosticId = "SWARM0002")]
public static class GrpcEndpoints
{
    /// <summary>
    /// Maps the methods that a builder lists. Calls to unmapped methods get UNIMPLEMENTED, and non-gRPC requests get an
    /// HTTP error status.
    /// </summary>
    /// <param name="endpoints">The application; its endpoint must use <c>HttpProtocols.Http2</c>.</param>
    /// <param name="configure">Adds methods, authorisation rules and limits.</param>
    /// <returns>The mapped endpoints, for conventions such as a required host.</returns>
    public static IEndpointConventionBuilder MapGrpcService(
        this IEndpointRouteBuilder endpoints, Action<GrpcServiceBuilder> configure)
    {
        GrpcServiceBuilder service = new();
        configure(service);
        LayerService layer = new(
            service.Rules,
            service.Ended,
            endpoints.ServiceProvider.GetRequiredService<ILoggerFactory>().CreateLogger("Swarm.Grpc"));

        RouteGroupBuilder group = endpoints.MapGroup("");
        foreach (IGrouping<GrpcLimits, BoundMethod> methods in service.Methods.GroupBy(method => method.Limits))
        {
            OfficialHandlers handlers = new(layer, methods.Key, [.. methods]);
            foreach (BoundMethod method in methods)
            {
                group.MapPost(method.Path, handlers.For(method)).WithDisplayName($"gRPC {method.Path}");
            }
        }

        if (!endpoints.DataSources.OfType<UnknownMethods>().Any())
        {
            endpoints.DataSources.Add(new UnknownMethods());
        }

        return group;
    }
}
