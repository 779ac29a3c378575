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
        All().Where(pid => HasVariable(pid, start, without));

    /// <summary>A process's children, including adopted orphans.</summary>
    internal static IEnumerable<int> ChildrenOf(int pid)
    {
        try
        {
            return
            [
                .. Directory.EnumerateDirectories($"/proc/{pid}/task")
                    .SelectMany(thread => (ProcFile.Read($"{thread}/children") ?? "").Split(
                        ' ', StringSplitOptions.RemoveEmptyEntries))
                    .Select(child => int.Parse(child, CultureInfo.InvariantCulture)),
            ];
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return [];
        }
    }

    /// <summary>
    /// Whether a process has an environment entry with the prefix <paramref name="start"/> and none with
    /// <paramref name="without"/>.
    /// </summary>
    internal static bool HasVariable(int pid, string start, params string[] without)
    {
        if (pid == Environment.ProcessId || ProcessStat.Read(pid) is not { IsDead: false })
        {
            return false;
        }

        try
        {
            // Use a single read: an exec between two reads would truncate the result.
            using IMemoryOwner<byte> buffer = MemoryPool<byte>.Shared.Rent(MaxEnvironmentBytes);
            using SafeFileHandle file = File.OpenHandle($"/proc/{pid}/environ");
            Span<byte> bytes = buffer.Memory.Span;
            string variables = $"\0{Encoding.UTF8.GetString(bytes[..RandomAccess.Read(file, bytes, 0)])}";
            return variables.Contains($"\0{start}", StringComparison.Ordinal)
                && !without.Any(other => variables.Contains($"\0{other}", StringComparison.Ordinal));
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>Whether a process has no command line, because it is in exec or is exiting.</summary>
    internal static bool IsBetweenPrograms(int pid)
    {
        try
        {
            return File.ReadAllBytes($"/proc/{pid}/cmdline").Length == 0;
        }
        catch (Exception gone) when (gone is IOException or UnauthorizedAccessException)
        {
            return false;
        }
    }

    /// <summary>A process's command name; empty if it has gone.</summary>
    internal static string NameOf(int pid) => ProcFile.Read($"/proc/{pid}/comm")?.TrimEnd() ?? "";

    /// <summary>Whether a process that is not reaped yet ended with a signal or an exit code other than 0.</summary>
    internal static bool HasFailed(int pid)
    {
        // The wait status is field 52, and the fields after the name begin with the third.
        string text = ProcFile.Read($"/proc/{pid}/stat") ?? "";
        return text[(text.LastIndexOf(')') + 1)..].Trim().Split(' ').ElementAtOrDefault(52 - 3) is not (null or "0");
    }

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
