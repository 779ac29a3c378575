namespace Swarm.Lab.Experiments;

/// <summary>Everything that determines a run, except the seed and the backend.</summary>
/// <param name="Agents">The agents. The first of each swarm founds it and runs its broker.</param>
internal sealed record Setup(SiteMap Sites, IReadOnlyList<AgentSetup> Agents, WorkloadSetup Workload)
{
    public StateScope State { get; init; }

    public AgreementSetup Agreement { get; init; } = new();

    /// <summary>The model that runs instead of Swarm; null for Swarm.</summary>
    public ModelSetup? Model { get; init; }

    /// <summary>Further settings of real agents, as <c>KEY=VALUE</c>.</summary>
    public IReadOnlyList<string> Settings { get; init; } = [];

    public IReadOnlyList<FaultSetup> Faults { get; init; } = [];

    /// <summary>When a run is cut off, counted from the first submission.</summary>
    public TimeSpan Timeout { get; init; } = TimeSpan.FromMinutes(10);

    /// <summary>The overlay to build instead of running a workload; null for a workload.</summary>
    public OverlaySetup? Overlay { get; init; }

    /// <summary>The overlay of a run with a workload; null for the default, which is not measured.</summary>
    public RingSetup? Rings { get; init; }

    /// <summary>The names of the sites that have agents.</summary>
    internal IEnumerable<string> UsedSites => Agents.Select(agent => Sites.Names[agent.Site]).Distinct();

    /// <summary>The name of an agent's site.</summary>
    internal string SiteOf(int agent) => Sites.Names[Agents[agent].Site];

    /// <summary>The index of the agent that founds an agent's swarm.</summary>
    internal int FounderOf(int agent) =>
        State == StateScope.Shared ? 0 : Agents.TakeWhile(other => other.Site != Agents[agent].Site).Count();
}
