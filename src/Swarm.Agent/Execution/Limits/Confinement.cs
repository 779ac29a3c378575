namespace Swarm.Agent.Execution.Limits;

/// <summary>What the programs of one attempt may use, and what keeps them to it.</summary>
internal sealed class Confinement
{
    private readonly Lock _gate = new();
    private long _kills;

    /// <summary>Nothing is limited.</summary>
    internal static Confinement None { get; } = new();

    /// <summary>The memory they may hold together; 0 for no limit.</summary>
    internal long MemoryBytes { get; init; }

    /// <summary>The size that none of their files may pass; 0 for no limit.</summary>
    internal long FileBytes { get; init; }

    /// <summary>The time between SIGTERM and SIGKILL; null for the agent's setting.</summary>
    internal TimeSpan? Grace { get; set; }

    /// <summary>The memory group they are in; null when the limit is kept by looking.</summary>
    internal MemoryCell? Cell { get; init; }

    /// <summary>The cores they are bound to, among those of <see cref="Shares"/>; empty for none.</summary>
    internal IReadOnlyList<int> Cores { get; init; } = [];

    /// <summary>The cores of this machine; null when nobody is bound.</summary>
    internal CoreShares? Shares { get; init; }

    /// <summary>
    /// Starts a program within the limits. The start is told <see cref="SpawnEnds.Group"/>, and gives the answer.
    /// </summary>
    internal int Start(Func<int, int> start)
    {
        Func<int, int> bound = Shares is { } shares ? group => shares.Run(Cores, () => start(group)) : start;
        return Cell is { } cell ? cell.Run(bound) : bound(SpawnEnds.OurGroup);
    }

    /// <summary>
    /// Whether somebody was killed for the memory they held since this was last asked: also a part of a pipe whose end
    /// noticed nothing, and wrote half of what it should.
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
    /// Sets the limits that belong to a process, on one that has just been started. Whom it starts sooner than this has
    /// none: what such a one leaves is refused when it is kept.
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
