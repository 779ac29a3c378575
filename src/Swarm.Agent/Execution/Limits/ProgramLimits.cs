namespace Swarm.Agent.Execution.Limits;

/// <summary>This agent's means of enforcing resource limits.</summary>
internal sealed class ProgramLimits : IDisposable
{
    private const int MaxLooks = 100;

    private static readonly TimeSpan s_look = TimeSpan.FromMilliseconds(10);

    private readonly ExecutionOptions _options;
    private readonly TimeProvider _time;
    private readonly MemoryGroups _groups;
    private readonly CoreShares? _cores;
    private readonly Orphans _orphans;

    internal ProgramLimits(ExecutionOptions options, TimeProvider time)
    {
        _options = options;
        _time = time;
        _groups = new MemoryGroups(options.MemoryLimits == MemoryLimits.Auto);
        _cores = options.PinCores ? new CoreShares() : null;
        Watch = new MemoryWatch(time);
        _orphans = new Orphans(time);
        Orphans.Adopt();
    }

    /// <summary>Samples the programs' memory.</summary>
    internal MemoryWatch Watch { get; }

    /// <inheritdoc/>
    public void Dispose()
    {
        Watch.Dispose();
        _groups.Dispose();
    }

    /// <summary>The error for outputs that exceed the size limit; null if they fit.</summary>
    internal string? WhyTooMuch(long sizeBytes) => _options.MaxOutputBytes > 0 && sizeBytes > _options.MaxOutputBytes
        ? $"it produced {sizeBytes} bytes, and this agent allows at most {_options.MaxOutputBytes} per attempt; "
            + "reduce its outputs, or raise execution.maxOutputBytes"
        : null;

    /// <summary>Allocates an attempt's cgroup and cores.</summary>
    internal Confinement Take(Resources? needs)
    {
        long memory = _options.MemoryLimits == MemoryLimits.Off ? 0 : needs?.MemoryBytes ?? 0;
        CoreShares? cores = needs is null ? null : _cores;
        Confinement confinement = new()
        {
            MemoryBytes = memory,
            FileBytes = _options.MaxOutputBytes,
            Cell = memory > 0 ? _groups.Take(memory) : null,
            Shares = cores,
            Cores = cores?.Take(needs!.MilliCores) ?? [],
        };

        // A reused cgroup keeps its OOM counter, so take a baseline.
        _ = confinement.HasKilled();
        return confinement;
    }

    /// <summary>Kills an attempt's remaining processes and releases its resources.</summary>
    /// <param name="confinement">The result of <see cref="Take"/>.</param>
    /// <param name="runFolder">The attempt's workspace, which identifies its processes.</param>
    internal async ValueTask GiveBackAsync(Confinement confinement, string runFolder)
    {
        confinement.Shares?.GiveBack(confinement.Cores);
        if (confinement.Cell is not { } cell)
        {
            await _orphans.EndAsync(runFolder);
            return;
        }

        bool anyone = cell.KillAll();
        for (int look = 0; anyone && look < MaxLooks; look++)
        {
            await Task.Delay(s_look, _time, CancellationToken.None);
            anyone = cell.KillAll();
        }

        await _orphans.EndAsync(runFolder);

        if (anyone)
        {
            cell.Dispose();
        }
        else
        {
            _groups.GiveBack(cell);
        }
    }
}
