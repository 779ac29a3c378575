using System.Globalization;
using Swarm.Agent.Execution.Spawning;
using Swarm.Agent.Platform;
using Swarm.Agent.Programs;

namespace Swarm.Agent.Execution.Cgroups;

/// <summary>
/// Kills and reaps processes that left their group, such as daemons. The agent is a subreaper, so it only has to scan
/// its own children.
/// </summary>
internal sealed class OrphanReaper(TimeProvider time)
{
    private const int MaxPolls = 100;
    private const int MaxReads = 16;

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(10);
    private static readonly string s_ours = $"/proc/self/task/{Environment.ProcessId}/children";
    private static readonly int s_list = Libc.Open(s_ours, Libc.ReadOnly | Libc.CloseOnExec);
    private static readonly int s_session = ProcessStat.Read(Environment.ProcessId)?.Session ?? 0;

    /// <summary>Makes this process a child subreaper.</summary>
    internal static void BecomeSubreaper() => _ = Libc.ProcessControl(Libc.SetChildSubreaper, 1, 0, 0, 0);

    /// <summary>Kills all orphans of an attempt and reaps zombies.</summary>
    internal async ValueTask KillAllAsync(string runFolder)
    {
        for (int poll = 0; poll < MaxPolls && KillOnce(runFolder); poll++)
        {
            await Task.Delay(s_pollInterval, time, CancellationToken.None);
        }
    }

    /// <summary>Whether it is certain that no program has left a process behind.</summary>
    internal static bool HasNone() =>
        s_list >= 0 && Read().All(pid => MemoryMonitor.Has(pid) || SignalWitness.Has(pid));

    /// <summary>Reaps the orphans that have exited, and kills none.</summary>
    internal static void ReapDead() => Find((_, _) => false);

    /// <summary>The orphans in a program's session, and those of its attempt that made their own.</summary>
    internal static Orphans LeftBy(int program, string runFolder) => Find((pid, session) =>
        session == program ? true : MemoryMonitor.Has(session) ? false : IsOf(runFolder, pid));

    /// <summary>The live orphans that pass a test.</summary>
    internal static IReadOnlyList<int> Where(Func<int, bool> isMember) => Find((pid, _) => isMember(pid)).Members;

    // Returns whether any may be left.
    private static bool KillOnce(string runFolder)
    {
        Orphans orphans = Find((pid, _) => IsOf(runFolder, pid));
        foreach (int pid in orphans.Members)
        {
            _ = Libc.Kill(pid, Libc.SignalKill);
        }

        return !orphans.IsEmpty;
    }

    // Sorts the live orphans by a test of their id and session, which gives null for "not known yet", and reaps the
    // dead. An orphan may fork and exit before it is examined, so the list is read until it shows no new process.
    private static Orphans Find(Func<int, int, bool?> isMember)
    {
        (List<int> members, List<int> undecided, HashSet<int> listed) = ([], [], []);
        for (int read = 0; read < MaxReads; read++)
        {
            // Orphans become children of the main thread. Programs that we started are registered.
            int[] added =
                [.. Read().Where(pid => !MemoryMonitor.Has(pid) && !SignalWitness.Has(pid) && listed.Add(pid))];
            if (added.Length == 0)
            {
                return new Orphans(members, undecided, IsComplete: true);
            }

            foreach (int pid in added)
            {
                // Helper tools are in our session, except for the broker.
                if (ConmonProcess.Has(pid) || ProcessStat.Read(pid) is not { } seen || seen.Session == s_session)
                {
                    continue;
                }

                if (seen.IsGone)
                {
                    _ = HostProgram.HasStarted(pid, seen.Start) ? 0 : Libc.WaitPid(pid, out _, Libc.DoNotWait);
                }
                else if (isMember(pid, seen.Session) is not false and var answer)
                {
                    (answer is null ? undecided : members).Add(pid);
                }
            }
        }

        return new Orphans(members, undecided, IsComplete: false);
    }

    private static bool? IsOf(string runFolder, int pid) => ProcessTable.HasVariable(
        pid, $"{RunEnvironment.WorkingDirVariable}={runFolder}/", without: $"{RunEnvironment.JobVariable}=");

    // If the kernel lacks this file, the sweep at the next start finds them.
    private static IEnumerable<int> Read() => ProcFile.ReadAgain(s_list, stackalloc byte[1]) == 0 ? []
        : (ProcFile.Read(s_ours) ?? "").Split(' ', StringSplitOptions.RemoveEmptyEntries)
            .Select(pid => int.Parse(pid, CultureInfo.InvariantCulture));
}
