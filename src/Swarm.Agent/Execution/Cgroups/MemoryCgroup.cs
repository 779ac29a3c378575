using System.Globalization;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>
/// A memory cgroup used by one attempt at a time. Programs are inside it from their first instruction, and their
/// descendants cannot leave it by daemonizing.
/// </summary>
internal abstract class MemoryCgroup : IDisposable
{
    private const string Members = "cgroup.procs";
    private const string OomKillKey = "oom_kill ";

    /// <summary>Creates the cgroup.</summary>
    /// <exception cref="IOException">The kernel refuses.</exception>
    private protected MemoryCgroup(string folder)
    {
        Folder = folder;
        Directory.CreateDirectory(folder);
    }

    /// <summary>The number of OOM kills in this cgroup.</summary>
    internal long Kills => (ProcFile.Read(Path.Combine(Folder, Events)) ?? "").Split('\n')
        .Where(line => line.StartsWith(OomKillKey, StringComparison.Ordinal))
        .Select(line => long.Parse(line.AsSpan(OomKillKey.Length), CultureInfo.InvariantCulture))
        .FirstOrDefault();

    /// <summary>False once the controller is off, without which systemd could not restart a crashed agent.</summary>
    internal bool IsEnforcing => File.Exists(Path.Combine(Folder, Events));

    protected string Folder { get; }

    /// <summary>The file that counts OOM kills.</summary>
    protected abstract string Events { get; }

    /// <summary>Removes the cgroup, which must be empty.</summary>
    public abstract void Dispose();

    /// <summary>Sets the memory limit.</summary>
    /// <exception cref="IOException">The kernel cannot lower it that far now.</exception>
    internal abstract void SetLimit(long sizeBytes);

    /// <summary>Starts a program in the cgroup. The callback receives <c>SpawnDescriptors.Cgroup</c>.</summary>
    internal abstract int Run(Func<int, int> start);

    /// <summary>Kills all members; false if there were none.</summary>
    internal bool KillAll()
    {
        int[] members = [.. MembersOf(Folder).Where(pid => pid != Environment.ProcessId)];
        Array.ForEach(members, pid => _ = Libc.Kill(pid, Libc.SignalKill));
        return members.Length > 0;
    }

    /// <summary>The processes in a cgroup, excluding those in its children.</summary>
    internal static IEnumerable<int> MembersOf(string folder) =>
        File.ReadLines(Path.Combine(folder, Members)).Select(line => int.Parse(line, CultureInfo.InvariantCulture));

    internal static void Move(int pid, string folder) => Write(folder, Members, pid);

    protected void Write(string file, long value) => Write(Folder, file, value);

    protected void Remove()
    {
        try
        {
            Directory.Delete(Folder);
        }
        catch (IOException)
        {
            // A member cannot be killed yet; the next agent on this host removes the cgroup.
        }
    }

    private static void Write(string folder, string file, long value) =>
        File.WriteAllText(Path.Combine(folder, file), value.ToString(CultureInfo.InvariantCulture));
}
