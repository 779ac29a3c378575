using System.Net;
using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using Swarm.Agent.Configuration;
using Swarm.Agent.Hosting;

namespace Swarm.Cli.Agent;

/// <summary>
/// Serves <c>/metrics</c> and the health probes. It is a web server of its own, so that no route of the agent's server
/// is reachable through its unauthenticated port, and so that it answers while the agent starts and stops.
/// </summary>
internal static class MetricsListener
{
    private const int MaxConnections = 64;

    /// <summary>Starts listening. Disposing of the result closes the port.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)] // Inlined, it would load OpenTelemetry where the listener is off.
    internal static async Task<IAsyncDisposable> StartAsync(
        AgentOptions options, AgentHealth health, CancellationToken cancellationToken)
    {
        WebApplicationBuilder builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel =>
        {
            kestrel.AddServerHeader = false;
            kestrel.Limits.MaxConcurrentConnections = MaxConnections;
            kestrel.Limits.MaxRequestBodySize = 0;
            kestrel.Listen(
                IPAddress.Parse(options.Metrics.Listen),
                options.Metrics.Port!.Value,
                listen => listen.Protocols = HttpProtocols.Http1);
        });
        builder.Services.AddSingleton<IHostLifetime, PassiveLifetime>();
        builder.Services.AddOpenTelemetry()
            .ConfigureResource(resource => resource.Clear().AddService(
                "swarm",
                serviceVersion: typeof(MetricsListener).Assembly.GetName().Version?.ToString(3),
                serviceInstanceId: options.Name))
            .WithMetrics(metrics => metrics.AddMeter("Swarm").AddPrometheusExporter());

        WebApplication app = builder.Build();
        app.UseOpenTelemetryPrometheusScrapingEndpoint(http => IsRead(http) && http.Request.Path == "/metrics");
        app.Run(http => AnswerAsync(http, health));
        try
        {
            await app.StartAsync(cancellationToken);
            return app;
        }
        catch
        {
            await app.DisposeAsync();
            throw;
        }
    }

    private static bool IsRead(HttpContext http) =>
        HttpMethods.IsGet(http.Request.Method) || HttpMethods.IsHead(http.Request.Method);

    private static async Task AnswerAsync(HttpContext http, AgentHealth health)
    {
        static (int, string) Verdict(string? problem) =>
            problem is null ? (StatusCodes.Status200OK, "ok") : (StatusCodes.Status503ServiceUnavailable, problem);

        (http.Response.StatusCode, string text) = http.Request.Path.Value switch
        {
            "/healthz" when IsRead(http) => Verdict(health.GetNotLiveReason()),
            "/readyz" when IsRead(http) => Verdict(await health.GetNotReadyReasonAsync(http.RequestAborted)),
            _ => (StatusCodes.Status404NotFound, "this port serves GET /metrics, /healthz and /readyz"),
        };
        http.Response.ContentType = "text/plain; charset=utf-8";
        http.Response.Headers.CacheControl = "no-store";
        await http.Response.WriteAsync(text + "\n", http.RequestAborted);
    }

    /// <summary>Leaves the process's signals to the agent.</summary>
    private sealed class PassiveLifetime : IHostLifetime
    {
        public Task WaitForStartAsync(CancellationToken cancellationToken) => Task.CompletedTask;

        public Task StopAsync(CancellationToken cancellationToken) => Task.CompletedTask;
    }
}
