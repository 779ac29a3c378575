namespace Swarm.Agent.Execution.Limits;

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

    /// <summary>The memory cgroup; null if the limit is enforced by polling.</summary>
    internal MemoryCell? Cell { get; init; }

    /// <summary>The pinned cores, as indexes into <see cref="Shares"/>; empty for none.</summary>
    internal IReadOnlyList<int> Cores { get; init; } = [];

    /// <summary>The core allocator; null if pinning is off.</summary>
    internal CoreShares? Shares { get; init; }

    /// <summary>
    /// Starts a program within the limits. The callback receives <see cref="SpawnEnds.Group"/>, and its result is
    /// returned.
    /// </summary>
    internal int Start(Func<int, int> start)
    {
        Func<int, int> bound = Shares is { } shares ? group => shares.Run(Cores, () => start(group)) : start;
        return Cell is { } cell ? cell.Run(bound) : bound(SpawnEnds.OurGroup);
    }

    /// <summary>
    /// Whether the OOM killer has struck since the last call. This also catches a killed pipeline stage, whose pipeline
    /// may exit with 0 and truncated output.
    /// </summary>
    internal bool HasKilled()
    {
        if (Cell is null)
        {
            return false;
        }

        lock (_gate)
        {
            long before = _kills;
            _kills = Cell.Kills;
            return _kills > before;
        }
    }

    /// <summary>
    /// Applies the per-process limits to a newly started process. Children that it forks earlier escape them, but their
    /// oversized outputs are rejected on collection.
    /// </summary>
    internal void Bound(int pid)
    {
        if (FileBytes > 0)
        {
            ulong[] both = [(ulong)FileBytes, (ulong)FileBytes];
            _ = Libc.LimitProcess(pid, Libc.FileSizeLimit, both, 0);
        }
    }
}
