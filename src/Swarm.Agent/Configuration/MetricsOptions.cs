namespace Swarm.Agent.Configuration;

/// <summary>The HTTP listener for Prometheus and health probes.</summary>
public sealed record MetricsOptions
{
    /// <summary>
    /// The port that serves <c>/metrics</c>, <c>/healthz</c> and <c>/readyz</c> over plain HTTP. Default: none, which
    /// turns the listener off.
    /// </summary>
    public int? Port { get; init; }

    /// <summary>
    /// The IP address of that port. It has no authentication, so use another only on a trusted network. Default
    /// 127.0.0.1.
    /// </summary>
    public string Listen { get; init; } = "127.0.0.1";
}
