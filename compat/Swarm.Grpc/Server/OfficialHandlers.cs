using Grpc.AspNetCore.Server;
using Grpc.AspNetCore.Server.Model;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;

namespace Swarm.Grpc.Server;

/// <summary>
/// Has Grpc.AspNetCore build the request handlers of methods with the same limits. It uses a service container of its
/// own, because applications written for this layer never call <c>AddGrpc</c>.
/// </summary>
internal sealed class OfficialHandlers
    : IEndpointRouteBuilder, IServiceMethodProvider<LayerService>, IGrpcServiceActivator<LayerService>
{
    private readonly LayerService _service;
    private readonly IReadOnlyList<BoundMethod> _methods;

    internal OfficialHandlers(LayerService service, GrpcLimits limits, IReadOnlyList<BoundMethod> methods)
    {
        _service = service;
        _methods = methods;
        ServiceCollection services = new();
        services.AddLogging().AddGrpc(grpc =>
        {
            grpc.MaxReceiveMessageSize = limits.MaxReceiveSizeBytes;
            grpc.IgnoreUnknownServices = true;
        });
        services.PostConfigure<GrpcServiceOptions>(grpc => grpc.CompressionProviders.Clear());
        services.RemoveAll(typeof(IServiceMethodProvider<>));
        services.AddSingleton<IServiceMethodProvider<LayerService>>(this);
        services.AddSingleton<IGrpcServiceActivator<LayerService>>(this);
        ServiceProvider = services.BuildServiceProvider();
        GrpcEndpointRouteBuilderExtensions.MapGrpcService<LayerService>(this);
    }

    public IServiceProvider ServiceProvider { get; }

    public ICollection<EndpointDataSource> DataSources { get; } = [];

    /// <summary>The handler of one of the methods.</summary>
    internal RequestDelegate For(BoundMethod method)
    {
        RequestDelegate official = DataSources.SelectMany(source => source.Endpoints)
            .First(endpoint => endpoint.Metadata.GetMetadata<GrpcMethodMetadata>()?.Method.FullName == method.Path)
            .RequestDelegate!;
        return http =>
        {
            // Hidden, so that the duplex handler cannot lift Kestrel's minimum data rate for a single request.
            if (!method.ClientStreams)
            {
                http.Features.Set<IHttpMinRequestBodyDataRateFeature>(null);
            }

            // A compressed message is UNIMPLEMENTED even if the request names no encoding.
            if ((string?)http.Request.Headers.GrpcEncoding is null or "identity")
            {
                http.Request.Headers.GrpcEncoding = "unnamed";
            }

            return official(http);
        };
    }

    public IApplicationBuilder CreateApplicationBuilder() => new ApplicationBuilder(ServiceProvider);

    public void OnServiceMethodDiscovery(ServiceMethodProviderContext<LayerService> context)
    {
        foreach (BoundMethod method in _methods)
        {
            method.AddTo(context);
        }
    }

    public GrpcActivatorHandle<LayerService> Create(IServiceProvider serviceProvider) =>
        new(_service, created: false, state: null);

    public ValueTask ReleaseAsync(GrpcActivatorHandle<LayerService> service) => default;
}
