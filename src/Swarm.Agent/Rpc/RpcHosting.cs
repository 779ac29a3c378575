using System.Globalization;
using Grpc.AspNetCore.Server;
using Grpc.AspNetCore.Server.Model;
using Grpc.Core;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using Swarm.Protocol.Rpc;

namespace Swarm.Agent.Rpc;

/// <summary>Configures Grpc.AspNetCore for the services of an agent.</summary>
internal static class RpcHosting
{
    /// <summary>Adds gRPC with the shape guard, the size limit and the error handling. Call it after any other
    /// registration that calls <c>AddGrpc</c>, which would bring the unguarded method provider back.</summary>
    internal static IServiceCollection AddGuardedGrpc(this IServiceCollection services)
    {
        services.AddSingleton<ServerErrorInterceptor>();
        services.AddGrpc(grpc =>
        {
            grpc.MaxReceiveMessageSize = GuardedMethod.MaxMessageBytes;
            grpc.Interceptors.Add<ServerErrorInterceptor>();
        });

        // Compressed requests are refused, so a small request cannot expand into a large one.
        services.PostConfigure<GrpcServiceOptions>(grpc => grpc.CompressionProviders.Clear());
        services.RemoveAll(typeof(IServiceMethodProvider<>));
        services.AddSingleton(typeof(IServiceMethodProvider<>), typeof(GuardedMethodProvider<>));

        // The library logs every refused or malformed request, some with a stack trace. The caller gets the reason,
        // and ServerErrorInterceptor logs what is a fault of the agent.
        return services.Configure<LoggerFilterOptions>(filter => filter.AddFilter("Grpc", LogLevel.None));
    }

    /// <summary>
    /// Authorizes each call before its request is read. An interceptor would run only after a unary request was
    /// buffered and parsed, and ASP.NET Core authorization cannot tell the caller why.
    /// </summary>
    /// <param name="endpoints">The methods of a service.</param>
    /// <param name="authorize">Returns the status that refuses the call, or null to let it pass.</param>
    /// <param name="onEnded">Receives the status of each call, before its client does.</param>
    internal static void RequireCaller(
        this IEndpointConventionBuilder endpoints,
        Func<HttpContext, Status?> authorize,
        Action<StatusCode>? onEnded = null) =>
        endpoints.Add(endpoint =>
        {
            // The only routes with parameters are the library's for unknown methods, which answer UNIMPLEMENTED.
            if (endpoint is RouteEndpointBuilder { RoutePattern.Parameters.Count: > 0 })
            {
                return;
            }

            RequestDelegate next = endpoint.RequestDelegate!;
            endpoint.RequestDelegate = async http =>
            {
                if (authorize(http) is { } refusal)
                {
                    Refuse(http.Response, refusal);
                    onEnded?.Invoke(refusal.StatusCode);
                    return;
                }

                await next(http);
                if (http.Features.Get<IServerCallContextFeature>()?.ServerCallContext.Status is not { } status)
                {
                    return;
                }

                // A single request is read before any interceptor runs.
                if (!http.Response.HasStarted && ServerErrorInterceptor.OfBadFrame(status.DebugException) is { } bad)
                {
                    Refuse(http.Response, bad);
                }

                onEnded?.Invoke(http.RequestAborted.IsCancellationRequested ? StatusCode.Cancelled : status.StatusCode);
            };
        });

    /// <summary>Writes each message of a sequence to a response stream.</summary>
    internal static async Task WriteAllAsync<T>(
        this IServerStreamWriter<T> responses, IAsyncEnumerable<T> messages, CancellationToken cancellationToken)
    {
        await foreach (T message in messages.WithCancellation(cancellationToken))
        {
            await responses.WriteAsync(message, cancellationToken);
        }
    }

    /// <summary>The same for small messages that come in bursts: each burst takes one flush.</summary>
    internal static async Task WriteInBurstsAsync<T>(
        this IServerStreamWriter<T> responses, IAsyncEnumerable<T[]> bursts, CancellationToken cancellationToken)
    {
        WriteOptions buffered = new(WriteFlags.BufferHint);
        await foreach (T[] burst in bursts.WithCancellation(cancellationToken))
        {
            for (int i = 0; i < burst.Length; i++)
            {
                responses.WriteOptions = i < burst.Length - 1 ? buffered : WriteOptions.Default;
                await responses.WriteAsync(burst[i], cancellationToken);
            }
        }
    }

    // A "trailers-only" response.
    private static void Refuse(HttpResponse response, Status status)
    {
        response.ContentType = "application/grpc";
        response.Headers.GrpcStatus = ((int)status.StatusCode).ToString(CultureInfo.InvariantCulture);
        response.Headers.GrpcMessage = Uri.EscapeDataString(
            status.Detail).Replace("%20", " ", StringComparison.Ordinal);
    }
}
