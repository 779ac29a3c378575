using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>A cgroup v2 memory group. The kernel creates programs directly inside it.</summary>
internal sealed class MemoryCgroupV2 : MemoryCgroup
{
    private const string SwapLimit = "memory.swap.max";

    private readonly int _descriptor;

    /// <summary>Creates the cgroup.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    internal MemoryCgroupV2(string folder)
        : base(folder)
    {
        _descriptor = Libc.Open(folder, Libc.ReadOnly | Libc.CloseOnExec);
        if (_descriptor < 0)
        {
            IOException refused = Libc.Failure("open");
            Remove();
            throw refused;
        }
    }

    /// <inheritdoc/>
    protected override string Events => "memory.events";

    /// <inheritdoc/>
    public override void Dispose()
    {
        _ = Libc.Close(_descriptor);
        Remove();
    }

    /// <inheritdoc/>
    internal override void SetLimit(long sizeBytes)
    {
        // A kernel without swap has no file for it.
        if (File.Exists(Path.Combine(Folder, SwapLimit)))
        {
            Write(SwapLimit, 0);
        }

        Write("memory.max", sizeBytes);
    }

    /// <inheritdoc/>
    internal override int Run(Func<int, int> start) => start(_descriptor);
}
