namespace Swarm.Lab.Experiments;

/// <summary>Everything that determines a run, except the seed and the backend.</summary>
/// <param name="Agents">The agents. The first founds the swarm and runs its broker.</param>
internal sealed record Setup(SiteMap Sites, IReadOnlyList<AgentSetup> Agents, WorkloadSetup Workload)
{
    public AgreementSetup Agreement { get; init; } = new();

    /// <summary>Further settings of real agents, as <c>KEY=VALUE</c>.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    public IReadOnlyList<FaultSetup> Faults { get; init; } = [];

    /// <summary>When a run is cut off, counted from the first submission.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The overlay to build instead of running a workload; null for a workload.</summary>
    public OverlaySetup? Overlay { get; init; }
}
