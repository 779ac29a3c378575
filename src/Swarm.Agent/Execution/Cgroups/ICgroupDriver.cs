namespace Swarm.Agent.Execution.Cgroups;

/// <summary>The operations that differ between cgroup v1 and v2.</summary>
internal interface ICgroupDriver
{
    /// <summary>
    /// The directory in which this process could create memory cgroups; null if it may not. Has no side effects.
    /// </summary>
    string? Find();

    /// <summary>Creates the parent of this process's cgroups and enables the memory controller.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    void Prepare(string folder);

    /// <summary>Creates a cgroup.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    MemoryCgroup Create(string folder);
}
