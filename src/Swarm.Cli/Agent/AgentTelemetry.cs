using System.Runtime.CompilerServices;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Configuration;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.DependencyInjection.Extensions;
using Microsoft.Extensions.Logging;
using OpenTelemetry;
using OpenTelemetry.Logs;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;

namespace Swarm.Cli.Agent;

/// <summary>Exports an agent's spans, metrics and log by OTLP, as the <c>OTEL_*</c> variables configure it.</summary>
/// <remarks>
/// Only this class uses OpenTelemetry, so an agent that exports nothing does not load its assemblies.
/// </remarks>
internal static class AgentTelemetry
{
    private const string SourceName = "Swarm";

    /// <summary>Adds OpenTelemetry to the agent's host, which flushes it when it is disposed.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)]
    internal static void AddTo(WebApplicationBuilder builder, TelemetrySettings settings, string agent)
    {
        // The SDK reads its variables from the host's configuration, and this host has no other sources.
        builder.Configuration.AddInMemoryCollection(settings.Variables);
        builder.Services.AddOpenTelemetry()
            .ConfigureResource(resource => resource
                .AddService(
                    "swarm",
                    serviceVersion: typeof(AgentTelemetry).Assembly.GetName().Version?.ToString(3),
                    serviceInstanceId: agent)
                .AddEnvironmentVariableDetector()) // Last, so that the variables override these defaults.
            .WithTracing(traces => traces.AddSource(SourceName))
            .WithMetrics(metrics => metrics.AddMeter(SourceName))
            .WithLogging(configureBuilder: null, logs => logs.IncludeFormattedMessage = true)
            .UseOtlpExporter();

        // Only UseOtlpExporter reads the per-signal variables, and it turns on all three signals. One that is off
        // gets a provider without an exporter: even without a source, metrics would send an empty request.
        if (!settings.Traces)
        {
            builder.Services.Replace(
                ServiceDescriptor.Singleton(_ => OpenTelemetry.Sdk.CreateTracerProviderBuilder().Build()));
        }

        if (!settings.Metrics)
        {
            builder.Services.Replace(
                ServiceDescriptor.Singleton(_ => OpenTelemetry.Sdk.CreateMeterProviderBuilder().Build()));
        }

        if (!settings.Logs)
        {
            builder.Logging.AddFilter<OpenTelemetryLoggerProvider>(category: null, LogLevel.None);
        }
    }

    /// <summary>Starts collecting. The host would do so only after the agent has begun to work.</summary>
    [MethodImpl(MethodImplOptions.NoInlining)] // Inlined, it would load OpenTelemetry where that is off.
    internal static void Start(IServiceProvider services)
    {
        _ = services.GetRequiredService<TracerProvider>();
        _ = services.GetRequiredService<MeterProvider>();
    }
}
