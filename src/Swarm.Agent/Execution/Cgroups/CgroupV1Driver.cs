using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>Cgroup v1: memory has its own hierarchy, and a single thread can join a cgroup.</summary>
internal sealed class CgroupV1Driver : ICgroupDriver
{
    private const string Memory = "memory";

    // On older kernels the OOM killer may pick a whole process that has just one thread in the cgroup.
    private static readonly Version s_oldest = new(5, 3);

    /// <inheritdoc/>
    public string? Find() =>
        CgroupMount.Find(IsMemory, line => line[1].Split(',').Contains(Memory)) is { } folder
            && Environment.OSVersion.Version >= s_oldest && Libc.Access(folder, Libc.WriteAccess) == 0 ? folder : null;

    /// <inheritdoc/>
    public void Prepare(string folder) => Directory.CreateDirectory(folder);

    /// <inheritdoc/>
    public MemoryCgroup Create(string folder) => new MemoryCgroupV1(folder);

    /// <summary>Whether a mountinfo line is the memory hierarchy.</summary>
    internal static bool IsMemory(string[] mount) => mount[^3] == "cgroup" && mount[^1].Split(',').Contains(Memory);
}
