namespace Swarm.Agent.Hosting;

/// <summary>Answers health probes at any time, also before the agent has started.</summary>
public sealed class AgentHealth
{
    private static readonly TimeSpan s_maxLoopDelay = TimeSpan.FromSeconds(60);

    private volatile MonitoringService? _monitor;

    /// <summary>Why the process should be restarted; null while its event loop responds, and while it starts.</summary>
    public string? GetNotLiveReason() => _monitor?.LoopDelay is { } delay && delay > s_maxLoopDelay
        ? $"the event loop has not responded for {(long)delay.TotalSeconds} s" : null;

    /// <summary>Why the agent cannot accept campaigns; null if it can, as the gRPC health service reports it.</summary>
    public Task<string?> GetNotReadyReasonAsync(CancellationToken cancellationToken) =>
        _monitor?.GetNotReadyReasonAsync(cancellationToken) ?? Task.FromResult<string?>("the agent is starting");

    internal void Attach(MonitoringService monitor) => _monitor = monitor;
}
