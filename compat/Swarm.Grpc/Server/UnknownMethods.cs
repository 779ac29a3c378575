using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Routing.Patterns;
using Microsoft.Extensions.FileProviders;
using Microsoft.Extensions.Primitives;

namespace Swarm.Grpc.Server;

/// <summary>The fallback endpoint: a gRPC call to an unmapped path gets HTTP 200 and UNIMPLEMENTED.</summary>
internal sealed class UnknownMethods : EndpointDataSource
{
    /// <inheritdoc />
    public override IReadOnlyList<Endpoint> Endpoints { get; } =
    [
        new RouteEndpoint(
            Answer,
            RoutePatternFactory.Parse("{**path}"),
            order: int.MaxValue,
            EndpointMetadataCollection.Empty,
            "gRPC unknown method"),
    ];

    /// <inheritdoc />
    public override IChangeToken GetChangeToken() => NullChangeToken.Singleton;

    private static Task Answer(HttpContext http)
    {
        if (http.Request.ContentType?.Split(';', '+')[0].Equals("application/grpc", StringComparison.OrdinalIgnoreCase)
            != true)
        {
            http.Response.StatusCode = StatusCodes.Status404NotFound;
            return Task.CompletedTask;
        }

        http.Response.ContentType = "application/grpc";
        http.Response.Headers.GrpcStatus = $"{GrpcStatusCode.Unimplemented:D}";
        http.Response.Headers.GrpcMessage = $"There is no method {http.Request.Path.ToUriComponent()}.";
        return Task.CompletedTask;
    }
}
