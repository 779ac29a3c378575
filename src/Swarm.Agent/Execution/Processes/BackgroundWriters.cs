using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Execution.Processes;

/// <summary>
/// Waits for processes that outlive their program and are still writing an output, such as the compressor in
/// <c>&gt;(gzip &gt; f)</c>. If the program leaves no process, that costs one read of the agent's list of children.
/// </summary>
/// <param name="runFolder">The attempt's workspace, which identifies processes that left their session.</param>
/// <param name="isOutput">Whether a real path is that of an output file.</param>
/// <param name="time">The clock.</param>
internal sealed class BackgroundWriters(string runFolder, Predicate<string> isOutput, TimeProvider time)
{
    private const int MaxPauseMillis = 100;
    private const int MaxProcesses = 4096;
    private const string Pipe = "pipe:";
    private const string SandboxInit = "bwrap";

    // How long a process that computes is given to open an output.
    private static readonly TimeSpan s_settleTime = TimeSpan.FromSeconds(2);

    /// <summary>The least time that writers get. They get as long as their program ran, if that is longer.</summary>
    internal TimeSpan MinWait { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>
    /// The real paths of the outputs that are standard streams. Every background process inherits those, so one that
    /// sleeps and writes nothing for the whole wait is a daemon, and is killed.
    /// </summary>
    internal required Func<IEnumerable<string>> Streams { get; init; }

    /// <summary>Whether the writers of some program did not end in time.</summary>
    internal bool HasGivenUp { get; private set; }

    /// <summary>The name of a process that a successful program left to be killed; null if there was none.</summary>
    internal string? Killed { get; private set; }

    /// <summary>Waits until no process that a program left behind writes an output.</summary>
    /// <param name="program">The program, which has exited and is not reaped yet.</param>
    /// <param name="ran">How long it ran.</param>
    /// <param name="limit">Its time limit, which includes this wait; null for none.</param>
    /// <param name="cancellationToken">Ends the wait.</param>
    /// <returns>What is still being written, with the remedy; null if nothing is.</returns>
    /// <exception cref="TimeoutException">The time limit has passed.</exception>
    internal async ValueTask<string?> WaitAsync(
        int program, TimeSpan ran, TimeSpan? limit, CancellationToken cancellationToken)
    {
        Orphans orphans = OrphanReaper.LeftBy(program, runFolder);
        if (orphans.IsEmpty || ProcessTable.HasFailed(program))
        {
            return null;
        }

        long start = time.GetTimestamp();
        TimeSpan lastWrite = TimeSpan.Zero;
        List<int>? idle = null;
        string[] streams = [.. Streams()];
        long streamBytes = SizeOf(streams);
        int busyPolls = 0;
        for (int poll = 1; ; poll++)
        {
            List<int> members = WithDescendants(orphans.Members);
            List<int> left = [.. members, .. WithDescendants(orphans.Undecided)];
            (string? writing, bool isDraining) = Inspect(left, []);
            bool isRunning = left.Any(IsRunning);
            busyPolls += isRunning ? 1 : 0;
            TimeSpan waited = time.GetElapsedTime(start);
            lastWrite = writing is null ? lastWrite : waited;
            bool isOver = ran + waited > limit || (waited > MinWait && waited > ran);

            // One look can miss a process that starts or ends meanwhile, so a second must find no new one.
            bool isChanging = !orphans.IsCertain || (idle is not null && left.Except(idle).Any());
            bool mayWrite = isDraining || ((isRunning || isChanging) && waited - lastWrite <= s_settleTime);
            bool isIdle = writing is null && (!mayWrite || isOver);
            if ((isIdle && idle is not null) || (isOver && 2 * busyPolls < poll && SizeOf(streams) == streamBytes
                && Inspect(left, streams) is (null, _)))
            {
                Killed = members.Where(IsAlive).Select(ProcessTable.NameOf)
                    .LastOrDefault(name => name is not ("" or SandboxInit)) ?? Killed;
                return null;
            }

            if (writing is not null && ran + waited > limit)
            {
                throw new TimeoutException();
            }

            if (writing is not null && isOver)
            {
                HasGivenUp = true;
                return $"{writing} {(long)waited.TotalSeconds} s later; end the script with 'wait', or stop that "
                    + "process before the script ends";
            }

            idle = isIdle ? left : null;
            await Task.Delay(TimeSpan.FromMilliseconds(Math.Min(poll, MaxPauseMillis)), time, cancellationToken);
            orphans = OrphanReaper.LeftBy(program, runFolder);
        }
    }

    private static long SizeOf(string[] files) =>
        files.Sum(file => FileCalls.Stat(file, follow: false)?.SizeBytes ?? 0);

    private static bool IsRunning(int pid) => ProcessStat.Read(pid) is null or { State: 'R' or 'D' };

    private static bool IsAlive(int pid) => ProcessStat.Read(pid) is { State: not ('Z' or 'X') };

    private static List<int> WithDescendants(IReadOnlyList<int> processes)
    {
        List<int> left = [.. processes];
        for (int i = 0; i < left.Count && left.Count < MaxProcesses; i++)
        {
            left.AddRange(ProcessTable.ChildrenOf(left[i]));
        }

        return left;
    }

    // A process that reads a pipe which nobody writes any more is finishing the work of its script.
    private (string? Writing, bool IsDraining) Inspect(List<int> processes, string[] ignored)
    {
        HashSet<string> read = new(StringComparer.Ordinal);
        HashSet<string> written = new(StringComparer.Ordinal);
        foreach (int pid in processes)
        {
            foreach ((string descriptor, string path, bool isWritable) in ProcessTable.OpenFilesOf(pid))
            {
                if (isWritable && isOutput(path) && !ignored.Contains(path))
                {
                    return ($"the background process '{Printable.Of(ProcessTable.NameOf(pid))}' still had "
                        + $"'{Printable.Of(Path.GetFileName(path))}' open for writing", true);
                }

                if (path.StartsWith(Pipe, StringComparison.Ordinal) && (isWritable || descriptor == "0"))
                {
                    (isWritable ? written : read).Add(path);
                }
            }
        }

        return (null, !read.IsSubsetOf(written));
    }
}
