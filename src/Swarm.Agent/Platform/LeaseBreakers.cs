using System.Globalization;

namespace Swarm.Agent.Platform;

/// <summary>The processes that wait for a <see cref="FileLease"/> to open its file for writing.</summary>
internal static class LeaseBreakers
{
    private const int SignalContinue = 18;
    private const int SignalStop = 19;
    private const int MaxRounds = 100;
    private const ulong OverridesModes = 0x2;
    private const string OwnVariable = "\0SWARM_ATTEMPT=";

    private static readonly TimeSpan s_pause = TimeSpan.FromMilliseconds(50);

    /// <summary>How long the kernel lets them wait.</summary>
    internal static TimeSpan MaxWait =>
        int.TryParse(ProcFile.Read("/proc/sys/fs/lease-break-time"), CultureInfo.InvariantCulture, out int seconds)
        && seconds > 0 ? TimeSpan.FromSeconds(Math.Min(seconds, 86_400)) : TimeSpan.FromSeconds(45);

    /// <summary>
    /// Makes the file read-only again, so that their calls fail with "Permission denied", and renews the lease.
    /// </summary>
    /// <remarks>
    /// A call that waits has passed the permission check, but a stop signal makes it start over. The processes stay
    /// stopped until the renewal, or their next try could get through.
    /// </remarks>
    /// <param name="mayWait">Whether a process that ignores modes may wait again.</param>
    internal static async Task RefuseAsync(FileLease lease, FileStat file, bool mayWait, TimeProvider time)
    {
        HashSet<int> stopped = [];
        try
        {
            for (int round = 0; round < MaxRounds; round++)
            {
                FileCalls.TrySetMode(lease.Path, (ushort)(file.Permissions & FileStat.Runnable));
                List<int> waiting = Find(file.Inode);
                if (waiting.Count == 0 && FileCalls.Stat(lease.Path, follow: true) is not { IsWritable: true })
                {
                    break;
                }

                waiting.ForEach(Interrupt);
                await Task.Delay(s_pause, time);
            }

            lease.Release();
            for (long start = time.GetTimestamp(); !lease.TryRenew(); await Task.Delay(s_pause, time))
            {
                if (time.GetElapsedTime(start) > MaxWait)
                {
                    Continue();
                }
            }
        }
        finally
        {
            Continue();
        }

        void Interrupt(int pid)
        {
            if (mayWait || !IgnoresModes(pid))
            {
                stopped.Add(pid);
                _ = Libc.Kill(pid, SignalStop);
            }
            else if ($"\0{ProcFile.Read($"/proc/{pid}/environ")}".Contains(OwnVariable, StringComparison.Ordinal))
            {
                _ = Libc.Kill(pid, Libc.SignalKill);
            }
        }

        void Continue()
        {
            stopped.ToList().ForEach(pid => _ = Libc.Kill(pid, SignalContinue));
            stopped.Clear();
        }
    }

    // As root in a container does.
    private static bool IgnoresModes(int pid) =>
        ProcFile.Read($"/proc/{pid}/status")?.Split("\nCapEff:\t") is [_, { Length: >= 16 } rest]
        && (Convert.ToUInt64(rest[..16], 16) & OverridesModes) != 0;

    // The kernel skips entries if locks are released between the pages of its list.
    private static List<int> Find(ulong inode) =>
        Enumerable.Repeat(inode, 3).Select(Scan).FirstOrDefault(waiting => waiting.Count > 0) ?? [];

    private static List<int> Scan(ulong inode)
    {
        List<int> waiting = [];
        string? lease = null;
        foreach (string line in ProcFile.Read("/proc/locks")?.Split('\n') ?? [])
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
