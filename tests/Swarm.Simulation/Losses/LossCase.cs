namespace Swarm.Simulation.Losses;

/// <summary>Chains of activities run on one agent, which dies before a last activity reads their ends.</summary>
/// <param name="Name">Its name on the command line.</param>
/// <param name="Chains">How many chains there are.</param>
/// <param name="Depth">The activities in each.</param>
/// <param name="Seconds">The run time of each.</param>
public sealed record LossCase(string Name, int Chains, int Depth, int Seconds)
{
    /// <summary>All cases.</summary>
    public static IReadOnlyList<LossCase> All { get; } =
    [
        new("gather", 12, 1, 1),
        new("chains", 24, 3, 1),
        new("deep", 1, 20, 1),
        new("ten_agents", 54, 2, 2) { Agents = 10 },
        new("empty_disk", 24, 3, 1) { BackAfterSeconds = 0, LosesDisk = true },
        new("reboot", 1, 2, 100) { BackAfterSeconds = 10 },
        new("no_return", 1, 2, 100),
    ];

    /// <summary>The number of agents, each with two cores.</summary>
    public int Agents { get; init; } = 4;

    /// <summary>When the agent comes back, counted from the moment at which its outputs are needed.</summary>
    public int? BackAfterSeconds { get; init; }

    /// <summary>Whether it comes back without its files.</summary>
    public bool LosesDisk { get; init; }

    /// <summary>Whether the outputs are gone for good.</summary>
    public bool IsLost => BackAfterSeconds is null || LosesDisk;

    /// <summary>The shortest schedule of the lost work on the remaining cores, or the time until the reboot.</summary>
    public double IdealSeconds => IsLost
        ? Math.Max(Depth, Math.Ceiling(Chains * Depth / (2.0 * (LosesDisk ? Agents : Agents - 1)))) * Seconds
        : BackAfterSeconds!.Value;
}
