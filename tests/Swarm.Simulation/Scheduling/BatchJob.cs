namespace Swarm.Simulation.Scheduling;

/// <summary>A job of a batch workload, which is submitted as a campaign of its own.</summary>
/// <param name="Name">Its activity's name.</param>
/// <param name="User">Its owner.</param>
/// <param name="ArrivalSeconds">When it is submitted.</param>
/// <param name="Seconds">Its declared and true run time.</param>
/// <param name="Cores">The cores that it needs.</param>
/// <param name="MemoryGb">The memory that it needs.</param>
public sealed record BatchJob(string Name, string User, int ArrivalSeconds, int Seconds, int Cores, int MemoryGb = 0)
{
    /// <summary>Its campaign's priority.</summary>
    public int Priority { get; init; }
}
