using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging;

namespace Swarm.Grpc.Server;

/// <summary>Puts gRPC methods behind Kestrel's routes.</summary>
[Obsolete("Use MapGrpcService<T> of Grpc.AspNetCore.", DiagnosticId = "SWARM0002")]
public static class GrpcEndpoints
{
    /// <summary>
    /// Maps the methods a builder lists. Calls to methods nobody mapped are answered with UNIMPLEMENTED, requests
    /// that are not gRPC with the HTTP status that says so.
    /// </summary>
    /// <param name="endpoints">The application; its endpoint must speak <c>HttpProtocols.Http2</c>.</param>
    /// <param name="configure">Lists methods, rules and limits.</param>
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
