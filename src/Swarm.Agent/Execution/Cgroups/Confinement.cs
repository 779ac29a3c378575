using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>The resource limits of one attempt's programs, and the means of enforcing them.</summary>
internal sealed class Confinement
{
    private readonly Lock _gate = new();
    private long _kills;

    /// <summary>No limits.</summary>
    internal static Confinement None { get; } = new();

    /// <summary>The combined memory limit; 0 for none.</summary>
    internal long MemoryBytes { get; init; }

    /// <summary>The file size limit; 0 for none.</summary>
    internal long FileBytes { get; init; }

    /// <summary>The time between SIGTERM and SIGKILL; null for the agent's setting.</summary>
    internal TimeSpan? Grace { get; set; }

    /// <summary>The workspace of programs that have a checkpoint; null for others.</summary>
    internal string? CheckpointWorkspace { get; set; }

    /// <summary>The memory cgroup; null if the limit is enforced by polling.</summary>
    internal MemoryCgroup? Cgroup { get; init; }

    /// <summary>The pinned cores, as indexes into <see cref="CoreAllocator"/>; empty for none.</summary>
    internal IReadOnlyList<int> Cores { get; init; } = [];

    /// <summary>The core allocator; null if pinning is off.</summary>
    internal CpuAllocator? CoreAllocator { get; init; }

    /// <summary>The CPU time of the programs that have ended.</summary>
    internal long EndedCpuMicros { get; set; }

    /// <summary>The usage over time; null until <see cref="MemoryMonitor"/> has seen a program.</summary>
    internal AttemptSampler? Sampler { get; set; }

    /// <summary>
    /// Starts a program within the limits. The callback receives <see cref="SpawnDescriptors.Cgroup"/>, and its result
    /// is returned.
    /// </summary>
    internal int Start(Func<int, int> start)
    {
        Func<int, int> bound = CoreAllocator is { } shares ? group => shares.Run(Cores, () => start(group)) : start;
        return Cgroup is { } cgroup ? cgroup.Run(bound) : bound(SpawnDescriptors.InheritCgroup);
    }

    /// <summary>
    /// Whether the OOM killer has struck since the last call. This also catches a killed pipeline stage, whose pipeline
    /// may exit with 0 and truncated output.
    /// </summary>
    internal bool HasNewOomKills()
    {
        if (Cgroup is null)
        {
            return false;
        }

        lock (_gate)
        {
            long before = _kills;
            _kills = Cgroup.Kills;
            return _kills > before;
        }
    }

    /// <summary>
    /// Applies the per-process limits to a newly started process. Children that it forks earlier escape them, but their
    /// oversized outputs are rejected on collection.
    /// </summary>
    internal void ApplyProcessLimits(int pid)
    {
        if (FileBytes > 0)
        {
            ulong[] both = [(ulong)FileBytes, (ulong)FileBytes];
            _ = Libc.LimitProcess(pid, Libc.FileSizeLimit, both, 0);
        }
    }
}
