using System.Globalization;

namespace Swarm.Agent.Platform;

/// <summary>The processes that wait for a <see cref="FileLease"/> to open its file for writing.</summary>
internal static class LeaseBreakers
{
    private const int SignalContinue = 18;
    private const int SignalStop = 19;
    private const int MaxRounds = 50;

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    /// <summary>How long the kernel lets them wait.</summary>
    internal static TimeSpan MaxWait =>
        int.TryParse(ProcFile.Read("/proc/sys/fs/lease-break-time"), CultureInfo.InvariantCulture, out int seconds)
        && seconds > 0 ? TimeSpan.FromSeconds(Math.Min(seconds, 86_400)) : TimeSpan.FromSeconds(45);

    /// <summary>Makes the file read-only again, and their calls fail with "Permission denied".</summary>
    /// <remarks>A call that waits has passed the permission check, but a stop signal makes it start over.</remarks>
    internal static async Task RefuseAsync(FileLease lease, FileStat file, TimeProvider time)
    {
        for (int round = 0; round < MaxRounds; round++)
        {
            FileCalls.SetMode(lease.Path, (ushort)(file.Permissions & FileStat.Runnable));
            List<int> waiting = Find(file.Inode);
            if (waiting.Count == 0)
            {
                return;
            }

            waiting.ForEach(pid => _ = Libc.Kill(pid, SignalStop));
            await Task.Delay(s_pause, time);
            waiting.ForEach(pid => _ = Libc.Kill(pid, SignalContinue));
        }
    }

    private static List<int> Find(ulong inode)
    {
        List<int> waiting = [];
        string? lease = null;
        foreach (string line in File.ReadLines("/proc/locks"))
        {
            string[] fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries);
            if (fields is [var id, "LEASE", _, _, var holder, var file, ..] && holder == $"{Environment.ProcessId}"
                && file.EndsWith($":{inode}", StringComparison.Ordinal))
            {
                lease = id;
            }
            else if (fields is [var of, "->", "LEASE", _, _, var process, ..] && of == lease
                && int.TryParse(process, CultureInfo.InvariantCulture, out int pid)
                && pid > 1 && pid != Environment.ProcessId)
            {
                waiting.Add(pid);
            }
        }

        return waiting;
    }
}
