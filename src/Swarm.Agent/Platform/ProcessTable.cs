using System.Buffers;
using System.Globalization;
using System.Text;
using Microsoft.Win32.SafeHandles;

namespace Swarm.Agent.Platform;

/// <summary>Queries processes through <c>/proc</c>.</summary>
internal static class ProcessTable
{
    // Linux's default limit for the environment and arguments together.
    private const int MaxEnvironmentBytes = 2 << 20;

    private const int MaxLooks = 64;

    // PF_KTHREAD.
    private const uint KernelThreadFlag = 0x200000;

    // Fields of /proc/PID/stat, numbered as in proc(5).
    private const int StateField = 3;
    private const int FlagsField = 9;
    private const int ThreadsField = 20;
    private const int CodeStartField = 26;
    private const int EnvironmentStartField = 50;
    private const int EnvironmentEndField = 51;
    private const int WaitStatusField = 52;

    /// <summary>Identifies this boot of this host. Process ids and unflushed files mean nothing in another.</summary>
    internal static string BootId => field ??= File.ReadAllText("/proc/sys/kernel/random/boot_id").Trim();

    /// <summary>A process's start time in clock ticks since boot; 0 if there is no such process.</summary>
    internal static long StartOf(int pid) => ProcessStat.Read(pid)?.Start ?? 0;

    /// <summary>Whether a process group has a live member. Zombies do not count.</summary>
    internal static bool HasLiveMember(int group) =>
        Libc.SignalGroup(group, 0)
        && All().Any(pid => ProcessStat.Read(pid) is { IsDead: false } seen && seen.Group == group);

    /// <summary>The other processes for which <see cref="HasVariable"/> is true.</summary>
    internal static IEnumerable<int> WithVariable(string start, params string[] without) =>
        All().Where(pid => HasVariable(pid, start, without) == true);

    /// <summary>
    /// Kills those processes, and returns their number. One may be in exec or may fork before its turn, so undecided
    /// and new processes get further looks.
    /// </summary>
    internal static int KillWithVariable(string start, params string[] without)
    {
        (HashSet<int> decided, int killed) = ([], 0);
        for (int look = 0; look < MaxLooks && All().Except(decided).ToArray() is [_, ..] open; look++)
        {
            foreach (int pid in open)
            {
                if (HasVariable(pid, start, without) is { } isMember && decided.Add(pid) && isMember)
                {
                    killed += Libc.Kill(pid, Libc.SignalKill) == 0 ? 1 : 0;
                }
            }

            _ = Thread.Yield();
        }

        return killed;
    }

    /// <summary>A process's children, including adopted orphans.</summary>
    internal static IEnumerable<int> ChildrenOf(int pid) =>
    [
        .. ThreadsOf(pid)
            .SelectMany(thread => (ProcFile.Read($"{thread}/children") ?? "").Split(
                ' ', StringSplitOptions.RemoveEmptyEntries))
            .Select(child => int.Parse(child, CultureInfo.InvariantCulture)),
    ];

    /// <summary>
    /// Whether a process has an environment entry with the prefix <paramref name="start"/> and none with
    /// <paramref name="without"/>. Null if that is not known yet, because the process is in exec or is exiting.
    /// </summary>
    internal static bool? HasVariable(int pid, string start, params string[] without)
    {
        string? variables = pid == Environment.ProcessId ? "" : EnvironmentOf(pid);
        return variables is null ? null : variables.Contains($"\0{start}", StringComparison.Ordinal)
            && !without.Any(other => variables.Contains($"\0{other}", StringComparison.Ordinal));
    }

    /// <summary>A process's command name; empty if it has gone.</summary>
    internal static string NameOf(int pid) => ProcFile.Read($"/proc/{pid}/comm")?.TrimEnd() ?? "";

    /// <summary>Whether a process that is not reaped yet ended with a signal or an exit code other than 0.</summary>
    internal static bool HasFailed(int pid) => WaitStatusOf(pid) != 0;

    /// <summary>The raw wait status of a process that has ended and is not reaped yet; otherwise 0.</summary>
    internal static int WaitStatusOf(int pid) =>
        int.TryParse(StatusOf(pid).ElementAtOrDefault(WaitStatusField), CultureInfo.InvariantCulture, out int status)
            ? status : 0;

    /// <summary>A process's open files; none if it has gone or may not be inspected.</summary>
    internal static List<(string Descriptor, string Path, bool IsWritable)> OpenFilesOf(int pid)
    {
        List<(string, string, bool)> files = [];
        try
        {
            foreach (string link in Directory.EnumerateFileSystemEntries($"/proc/{pid}/fd"))
            {
                // The mode of the link is that of the descriptor.
                if (new FileInfo(link).LinkTarget is { } path && FileCalls.Stat(link, follow: false) is { } facts)
                {
                    files.Add((Path.GetFileName(link), path, facts.IsWritable));
                }
            }
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            // It has no more of them.
        }

        return files;
    }

    // Each entry follows a NUL. Empty if the process has none, has gone or may not be inspected; null if not known yet.
    private static string? EnvironmentOf(int pid)
    {
        if (ReadEnvironment($"/proc/{pid}") is [_, ..] variables)
        {
            return variables;
        }

        string[] status = StatusOf(pid);

        // A kernel thread has no code address, so below it would look like a process in exec, for ever.
        if (status.Length <= EnvironmentEndField
            || (uint.Parse(status[FlagsField], CultureInfo.InvariantCulture) & KernelThreadFlag) != 0)
        {
            return "";
        }

        if (status[StateField] is "Z" or "X")
        {
            // Only the main thread may have exited, or another is taking its place by exec.
            return status[ThreadsField] is "0" or "1" ? ""
                : ThreadsOf(pid).Select(ReadEnvironment).FirstOrDefault(one => one.Length > 0);
        }

        // The code's address is 0 until an exec is complete, and during the exit. If there is an environment by now,
        // the read has met an exec. A process that may not be inspected shows the address 1 and no environment.
        return status[CodeStartField] != "0" && status[EnvironmentStartField] == status[EnvironmentEndField]
            ? "" : null;
    }

    private static string ReadEnvironment(string folder)
    {
        try
        {
            // Use a single read: an exec between two reads would truncate the result.
            using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(MaxEnvironmentBytes);
            using SafeFileHandle file = File.OpenHandle($"{folder}/environ");
            Span<byte> bytes = buffer.Memory.Span;
            int length = RandomAccess.Read(file, bytes, 0);
            return length == 0 ? "" : $"\0{Encoding.UTF8.GetString(bytes[..length])}";
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return "";
        }
    }

    // Indexed by field number. The name may contain anything, so the fields up to it are left empty.
    private static string[] StatusOf(int pid) => ProcFile.Read($"/proc/{pid}/stat") is [_, ..] text
        ? ["", "", .. text[(text.LastIndexOf(')') + 1)..].TrimEnd().Split(' ')] : [];

    private static string[] ThreadsOf(int pid)
    {
        try
        {
            return Directory.GetDirectories($"/proc/{pid}/task");
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    private static IEnumerable<int> All()
    {
        foreach (string folder in Directory.EnumerateDirectories("/proc"))
        {
            if (int.TryParse(Path.GetFileName(folder), NumberStyles.None, CultureInfo.InvariantCulture, out int pid))
            {
                yield return pid;
            }
        }
    }
}
