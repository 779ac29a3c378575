using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Diagnostics.HealthChecks;
using Microsoft.Extensions.Logging;
using V1 = Swarm.Protocol.V1;

namespace Swarm.Agent.Control;

/// <summary>Answers the gRPC health service: an agent is healthy while it can accept campaigns.</summary>
internal sealed class AgentHealthCheck(ControlService control) : IHealthCheck
{
    private static readonly TimeSpan s_period = TimeSpan.FromSeconds(5);

    /// <summary>Registers the health service, for the empty service name and for the control API.</summary>
    internal static void AddTo(IServiceCollection services)
    {
        services.AddGrpcHealthChecks(health => health.Services.Map(V1.Control.Descriptor.FullName, _ => true))
            .AddCheck<AgentHealthCheck>("agent", timeout: s_period);

        // Check runs the health check on demand; Watch is fed by the publisher.
        services.Configure<HealthCheckPublisherOptions>(publisher =>
        {
            publisher.Delay = s_period;
            publisher.Period = s_period;
        });

        // The agent logs a lost broker itself; the health service would repeat it as an error at every check.
        services.Configure<LoggerFilterOptions>(
            filter => filter.AddFilter("Microsoft.Extensions.Diagnostics.HealthChecks", LogLevel.None));
    }

    /// <inheritdoc/>
    public async Task<HealthCheckResult> CheckHealthAsync(
        HealthCheckContext context, CancellationToken cancellationToken = default) =>
        await control.GetNotServingReasonAsync(cancellationToken) is { } reason
            ? HealthCheckResult.Unhealthy(reason)
            : HealthCheckResult.Healthy();
}
