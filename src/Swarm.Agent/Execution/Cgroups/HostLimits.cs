namespace Swarm.Agent.Execution.Cgroups;

/// <summary>This host's support for enforcing resource limits.</summary>
public static class HostLimits
{
    /// <summary>The cgroup below which this user can limit memory; null if there is none.</summary>
    public static string? MemoryGroups => MemoryCgroupPool.Find().Place;

    /// <summary>Whether this host limits memory by cgroup version 2.</summary>
    public static bool HasVersion2Alone => MemoryCgroupPool.UsesVersion2();
}
