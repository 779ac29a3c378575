using System.Globalization;

namespace Swarm.Agent.Execution.Limits;

/// <summary>
/// A pool of memory cgroups. It finds where this process may create them and removes those of dead agents.
/// </summary>
internal sealed class MemoryGroups(bool isWanted) : IDisposable
{
    private const int MaxIdle = 16;
    private const string Prefix = "swarm-";

    private static readonly IGroupVersion[] s_versions = [new GroupVersion1(), new GroupVersion2()];
    private static int s_made;

    private readonly Stack<MemoryCell> _idle = new();
    private readonly Lock _gate = new();
    private IGroupVersion? _version;
    private string _folder = "";

    /// <summary>
    /// The driver and directory with which this process could create memory cgroups; nulls if it may not.
    /// </summary>
    internal static (IGroupVersion? Version, string? Place) Find()
    {
        try
        {
            return s_versions.Select(version => (version, version.Find())).FirstOrDefault(one => one.Item2 is not null);
        }
        catch (Exception unreadable) when (unreadable is IOException or UnauthorizedAccessException)
        {
            return default;
        }
    }

    /// <summary>Whether this host limits memory with cgroup v2.</summary>
    internal static bool AreOfVersion2() => AreOfVersion2([.. GroupMount.Read()]);

    /// <summary>The same, from parsed mountinfo lines.</summary>
    internal static bool AreOfVersion2(IReadOnlyList<string[]> mounts) =>
        !mounts.Any(GroupVersion1.IsMemory) && mounts.Any(GroupVersion2.IsTree);

    /// <summary>The parent directory of this process's cgroups.</summary>
    internal static string OwnBelow(string place) =>
        Path.Combine(place, Prefix + Environment.ProcessId.ToString(CultureInfo.InvariantCulture));

    /// <inheritdoc/>
    public void Dispose()
    {
        while (_idle.TryPop(out MemoryCell? cell))
        {
            cell.Dispose();
        }

        if (Directory.Exists(_folder))
        {
            TryRemove(_folder, andCells: false);
        }
    }

    /// <summary>Takes a cgroup with the given limit; null if cgroups are unavailable.</summary>
    internal MemoryCell? Take(long sizeBytes)
    {
        MemoryCell? cell = null;
        try
        {
            cell = TakeIdle() ?? Make();
            if (cell is null)
            {
                return null;
            }

            cell.Limit(sizeBytes);
            return cell;
        }
        catch (Exception refused) when (refused is IOException or UnauthorizedAccessException)
        {
            // MemoryWatch then enforces the limit by polling.
            cell?.Dispose();
            return null;
        }
    }

    /// <summary>Returns an empty cgroup to the pool.</summary>
    internal void GiveBack(MemoryCell cell)
    {
        lock (_gate)
        {
            if (_idle.Count < MaxIdle)
            {
                _idle.Push(cell);
                return;
            }
        }

        cell.Dispose();
    }

    private MemoryCell? TakeIdle()
    {
        lock (_gate)
        {
            return _idle.TryPop(out MemoryCell? cell) ? cell : null;
        }
    }

    // Deferred to the first request, because the process that started this agent shares its cgroup for a while.
    private MemoryCell? Make()
    {
        lock (_gate)
        {
            if (_version is null && isWanted && Find() is ({ } version, { } place))
            {
                foreach (string left in Directory.EnumerateDirectories(place, Prefix + "*").Where(IsOfTheDead))
                {
                    TryRemove(left, andCells: true);
                }

                _folder = OwnBelow(place);
                version.Prepare(_folder);
                _version = version;
            }
        }

        string name = Interlocked.Increment(ref s_made).ToString(CultureInfo.InvariantCulture);
        return _version?.Make(Path.Combine(_folder, name));
    }

    private static bool IsOfTheDead(string folder) =>
        int.TryParse(Path.GetFileName(folder)[Prefix.Length..], CultureInfo.InvariantCulture, out int pid)
        && ProcessTable.StartOf(pid) == 0;

    private static void TryRemove(string folder, bool andCells)
    {
        try
        {
            foreach (string cell in andCells ? Directory.EnumerateDirectories(folder) : [])
            {
                Directory.Delete(cell);
            }

            Directory.Delete(folder);
        }
        catch (Exception busy) when (busy is IOException or UnauthorizedAccessException)
        {
            // It still has members, or belongs to another user.
        }
    }
}
