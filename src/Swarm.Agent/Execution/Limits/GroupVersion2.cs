namespace Swarm.Agent.Execution.Limits;

/// <summary>
/// Cgroup v2: one hierarchy, in which a cgroup that delegates the memory controller may hold no processes. This process
/// and its children therefore move into a leaf first, and only if the cgroup has no other members.
/// </summary>
internal sealed class GroupVersion2 : IGroupVersion
{
    private const string Home = "agent";
    private const string Divided = "cgroup.subtree_control";

    // The first kernel with CLONE_INTO_CGROUP.
    private static readonly Version s_oldest = new(5, 7);

    /// <inheritdoc/>
    public string? Find()
    {
        if (!GroupSpawner.IsPossible || Environment.OSVersion.Version < s_oldest
            || GroupMount.Find(IsTree, line => line[0] == "0") is not { } own)
        {
            return null;
        }

        string above = Path.GetDirectoryName(Path.GetDirectoryName(own)) ?? "";
        string place = own == Path.Combine(MemoryGroups.OwnBelow(above), Home) ? above : own;
        return File.Exists(Path.Combine(place, Divided))
            && Libc.Access(place, Libc.WriteAccess) == 0
            && Libc.Access(Path.Combine(place, Divided), Libc.WriteAccess) == 0
            && File.ReadAllText(Path.Combine(place, "cgroup.controllers")).Split([' ', '\n']).Contains("memory")
            && !MemoryCell.MembersOf(place).Except(FamilyOf(Environment.ProcessId)).Any() ? place : null;
    }

    /// <inheritdoc/>
    public void Prepare(string folder)
    {
        string place = Path.GetDirectoryName(folder)!;
        string home = Path.Combine(folder, Home);
        Directory.CreateDirectory(home);
        foreach (int pid in MemoryCell.MembersOf(place).ToArray())
        {
            MemoryCell.Move(pid, home);
        }

        File.WriteAllText(Path.Combine(place, Divided), "+memory");
        File.WriteAllText(Path.Combine(folder, Divided), "+memory");
    }

    /// <inheritdoc/>
    public MemoryCell Make(string folder) => new DirectCell(folder);

    /// <summary>Whether a mountinfo line is the v2 hierarchy.</summary>
    internal static bool IsTree(string[] mount) => mount[^3] == "cgroup2";

    private static IEnumerable<int> FamilyOf(int pid) => [pid, .. ProcessTable.ChildrenOf(pid).SelectMany(FamilyOf)];
}
