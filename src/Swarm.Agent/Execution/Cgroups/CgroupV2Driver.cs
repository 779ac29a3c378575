using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>
/// Cgroup v2: one hierarchy, in which a cgroup that delegates the memory controller may hold no processes. This process
/// and its children therefore move into a leaf first, and only if the cgroup has no other members.
/// </summary>
internal sealed class CgroupV2Driver : ICgroupDriver
{
    private const string Home = "agent";
    private const string SubtreeControl = "cgroup.subtree_control";

    // The first kernel with CLONE_INTO_CGROUP and close_range.
    private static readonly Version s_oldest = new(5, 9);

    /// <inheritdoc/>
    public string? Find()
    {
        if (!CgroupSpawner.IsSupported || Environment.OSVersion.Version < s_oldest
            || CgroupMount.Find(IsTree, line => line[0] == "0") is not { } own)
        {
            return null;
        }

        string above = Path.GetDirectoryName(Path.GetDirectoryName(own)) ?? "";
        string place = own == Path.Combine(MemoryCgroupPool.OwnBelow(above), Home) ? above : own;
        return File.Exists(Path.Combine(place, SubtreeControl))
            && Libc.Access(place, Libc.WriteAccess) == 0
            && Libc.Access(Path.Combine(place, SubtreeControl), Libc.WriteAccess) == 0
            && File.ReadAllText(Path.Combine(place, "cgroup.controllers")).Split([' ', '\n']).Contains("memory")
            && IsOwn(place) ? place : null;
    }

    /// <inheritdoc/>
    public void Prepare(string folder)
    {
        string place = Path.GetDirectoryName(folder)!;
        string home = Path.Combine(folder, Home);
        Directory.CreateDirectory(home);
        foreach (int pid in MemoryCgroup.MembersOf(place).ToArray())
        {
            MemoryCgroup.Move(pid, home);
        }

        File.WriteAllText(Path.Combine(place, SubtreeControl), "+memory");
        File.WriteAllText(Path.Combine(folder, SubtreeControl), "+memory");
    }

    /// <inheritdoc/>
    public MemoryCgroup Create(string folder) => new MemoryCgroupV2(folder);

    /// <summary>Whether a mountinfo line is the v2 hierarchy.</summary>
    internal static bool IsTree(string[] mount) => mount[^3] == "cgroup2";

    // After a crash, a service's cgroup also holds the keeper and the broker of the earlier process.
    private static bool IsOwn(string place) =>
        Environment.GetEnvironmentVariable("SYSTEMD_EXEC_PID") == $"{Environment.ProcessId}"
        || !MemoryCgroup.MembersOf(place).Except(ProcessTreeOf(Environment.ProcessId)).Any();

    private static IEnumerable<int> ProcessTreeOf(int pid) =>
        [pid, .. ProcessTable.ChildrenOf(pid).SelectMany(ProcessTreeOf)];
}
