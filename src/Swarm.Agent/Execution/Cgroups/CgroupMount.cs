namespace Swarm.Agent.Execution.Cgroups;

/// <summary>Locates this process's cgroup in the file system.</summary>
internal static class CgroupMount
{
    private const int Root = 3;
    private const int Point = 4;

    /// <summary>The directory of this process's cgroup in one hierarchy; null if it is not visible.</summary>
    /// <param name="isTree">Selects the hierarchy from the fields of a mountinfo line.</param>
    /// <param name="isOurs">Selects it from the three fields of a /proc/self/cgroup line.</param>
    internal static string? Find(Func<string[], bool> isTree, Func<string[], bool> isOurs)
    {
        string[]? mount = Read().FirstOrDefault(isTree);
        string? own = File.ReadLines("/proc/self/cgroup").Select(line => line.Split(':', 3)).FirstOrDefault(isOurs)?[2];
        if (mount is null || own is null)
        {
            return null;
        }

        string below = own.StartsWith(mount[Root], StringComparison.Ordinal) ? own[mount[Root].Length..] : own;
        string folder = Path.TrimEndingDirectorySeparator(Path.Join(mount[Point], below));
        return Directory.Exists(folder) ? folder : null;
    }

    /// <summary>The fields of each line of /proc/self/mountinfo.</summary>
    internal static IEnumerable<string[]> Read() =>
        File.ReadLines("/proc/self/mountinfo").Select(line => line.Split(' '));
}
