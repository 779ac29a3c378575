using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>
/// A pool of memory cgroups. It finds where this process may create them and removes those of dead agents.
/// </summary>
internal sealed class MemoryCgroupPool(bool isWanted) : IDisposable
{
    private const int MaxIdle = 16;
    private const string Prefix = "swarm-";

    private static readonly ICgroupDriver[] s_drivers = [new CgroupV1Driver(), new CgroupV2Driver()];
    private static int s_made;

    private readonly Stack<MemoryCgroup> _idle = new();
    private readonly Lock _gate = new();
    private ICgroupDriver? _driver;
    private string _folder = "";

    /// <summary>
    /// The driver and directory with which this process could create memory cgroups; nulls if it may not.
    /// </summary>
    internal static (ICgroupDriver? Version, string? Place) Find()
    {
        try
        {
            return s_drivers.Select(version => (version, version.Find())).FirstOrDefault(one => one.Item2 is not null);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    /// <summary>Whether this host limits memory with cgroup v2.</summary>
    internal static bool UsesVersion2() => UsesVersion2([.. CgroupMount.Read()]);

    /// <summary>The same, from parsed mountinfo lines.</summary>
    internal static bool UsesVersion2(IReadOnlyList<string[]> mounts) =>
        !mounts.Any(CgroupV1Driver.IsMemory) && mounts.Any(CgroupV2Driver.IsTree);

    /// <summary>The parent directory of this process's cgroups.</summary>
    internal static string OwnBelow(string place) =>
        Path.Combine(place, Prefix + Environment.ProcessId.ToString(CultureInfo.InvariantCulture));

    /// <inheritdoc/>
    public void Dispose()
    {
        while (_idle.TryPop(out MemoryCgroup? cgroup))
        {
            cgroup.Dispose();
        }

        if (Directory.Exists(_folder))
        {
            TryRemove(_folder, withChildren: false);
        }
    }

    /// <summary>Prepares the directory in which a child process may have a pool; null if there is none.</summary>
    internal string? Delegate()
    {
        try
        {
            return Prepare(null) is null ? null : Path.GetDirectoryName(_folder);
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            return null;
        }
    }

    /// <summary>Takes a cgroup with the given limit; null if cgroups are unavailable.</summary>
    internal MemoryCgroup? Take(long sizeBytes, string? delegated = null)
    {
        MemoryCgroup? cgroup = null;
        try
        {
            cgroup = TakeIdle()
                ?? Prepare(delegated)?.Create(Path.Combine(_folder, $"{Interlocked.Increment(ref s_made)}"));
            if (cgroup is null)
            {
                return null;
            }

            cgroup.SetLimit(sizeBytes);
            return cgroup;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // MemoryMonitor then enforces the limit by polling.
            cgroup?.Dispose();
            return null;
        }
    }

    /// <summary>Returns an empty cgroup to the pool.</summary>
    internal void Return(MemoryCgroup cgroup)
    {
        lock (_gate)
        {
            if (_idle.Count < MaxIdle)
            {
                _idle.Push(cgroup);
                return;
            }
        }

        cgroup.Dispose();
    }

    private MemoryCgroup? TakeIdle()
    {
        lock (_gate)
        {
            return _idle.TryPop(out MemoryCgroup? cgroup) ? cgroup : null;
        }
    }

    // Deferred to the first request, because the process that started this agent shares its cgroup for a while.
    private ICgroupDriver? Prepare(string? delegated)
    {
        lock (_gate)
        {
            if (_driver is null && isWanted && Find(delegated) is ({ } version, { } place))
            {
                foreach (string left in Directory.EnumerateDirectories(place, Prefix + "*").Where(IsOfDeadAgent))
                {
                    TryRemove(left, withChildren: true);
                }

                _folder = OwnBelow(place);
                version.Prepare(_folder);
                _driver = version;
            }
        }

        return _driver;
    }

    private static (ICgroupDriver? Version, string? Place) Find(string? delegated) =>
        delegated is null ? Find() : (UsesVersion2() ? new CgroupV2Driver() : new CgroupV1Driver(), delegated);

    private static bool IsOfDeadAgent(string folder) =>
        int.TryParse(Path.GetFileName(folder)[Prefix.Length..], CultureInfo.InvariantCulture, out int pid)
        && ProcessTable.StartOf(pid) == 0;

    private static void TryRemove(string folder, bool withChildren)
    {
        try
        {
            foreach (string cgroup in withChildren ? Directory.EnumerateDirectories(folder) : [])
            {
                Directory.Delete(cgroup);
            }

            Directory.Delete(folder);
        }
        catch (Exception busy) when (busy is IOException or UnauthorizedAccessException)
        {
            // It still has members, or belongs to another user.
        }
    }
}
