using Swarm.Agent.Configuration;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>This agent's means of enforcing resource limits.</summary>
internal sealed class ProgramLimits : IDisposable
{
    private const int MaxPolls = 100;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(10);

    private readonly ExecutionOptions _options;
    private readonly TimeProvider _time;
    private readonly MemoryCgroupPool _groups;
    private readonly OrphanReaper _orphans;

    internal ProgramLimits(ExecutionOptions options, TimeProvider time)
    {
        _options = options;
        _time = time;
        _groups = new MemoryCgroupPool(options.MemoryLimits == MemoryLimits.Auto);
        Cores = options.PinCores ? new CpuAllocator() : null;
        Watch = new MemoryMonitor(time);
        _orphans = new OrphanReaper(time);
        OrphanReaper.BecomeSubreaper();
    }

    /// <summary>Samples the programs' memory.</summary>
    internal MemoryMonitor Watch { get; }

    /// <summary>Chooses the cores of attempts; null if they are not pinned.</summary>
    internal CpuAllocator? Cores { get; }

    /// <inheritdoc/>
    public void Dispose()
    {
        Watch.Dispose();
        _groups.Dispose();
    }

    /// <summary>The error for outputs that exceed the size limit; null if they fit.</summary>
    internal string? CheckOutputSize(long sizeBytes) =>
        _options.MaxOutputBytes > 0 && sizeBytes > _options.MaxOutputBytes
        ? $"it produced {sizeBytes} bytes, and this agent allows at most {_options.MaxOutputBytes} per attempt; "
            + "reduce its outputs, or raise execution.maxOutputBytes"
        : null;

    /// <inheritdoc cref="MemoryCgroupPool.Delegate"/>
    internal string? DelegateCgroups() => _groups.Delegate();

    /// <summary>Allocates an attempt's cgroup.</summary>
    /// <param name="place">In a keeper, what <see cref="DelegateCgroups"/> has returned to its agent.</param>
    internal Confinement Take(long memoryBytes, IReadOnlyList<int> cores, string? place = null)
    {
        long memory = _options.MemoryLimits == MemoryLimits.Off ? 0 : memoryBytes;
        Confinement confinement = new()
        {
            MemoryBytes = memory,
            FileBytes = _options.MaxOutputBytes,
            Cgroup = memory > 0 ? _groups.Take(memory, place) : null,
            CoreAllocator = cores.Count > 0 ? Cores : null,
            Cores = cores,
        };

        // A reused cgroup keeps its OOM counter, so take a baseline.
        _ = confinement.HasNewOomKills();
        return confinement;
    }

    /// <summary>Kills an attempt's remaining processes and releases its resources.</summary>
    /// <param name="confinement">The result of <see cref="Take"/>.</param>
    /// <param name="runFolder">The attempt's workspace, which identifies its processes.</param>
    internal async ValueTask ReleaseAsync(Confinement confinement, string runFolder)
    {
        if (confinement.Cgroup is not { } cgroup)
        {
            await _orphans.KillAllAsync(runFolder);
            return;
        }

        bool hasMembers = cgroup.KillAll();
        for (int poll = 0; hasMembers && poll < MaxPolls; poll++)
        {
            await Task.Delay(s_pollInterval, _time, CancellationToken.None);
            hasMembers = cgroup.KillAll();
        }

        await _orphans.KillAllAsync(runFolder);

        if (hasMembers)
        {
            cgroup.Dispose();
        }
        else
        {
            _groups.Return(cgroup);
        }
    }
}
