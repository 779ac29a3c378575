using System.ComponentModel;
using System.Diagnostics;
using Swarm.Agent.Platform;

namespace Swarm.Agent.EventLog.Broker;

/// <summary>
/// A nats-server in its own session, unaffected by Ctrl-C or by the agent's exit. It is identified by process id and
/// start time to guard against PID reuse.
/// </summary>
internal sealed class ServerProcess : IDisposable
{
    private static readonly TimeSpan KillTimeout = TimeSpan.FromSeconds(10);
    private static readonly string[] KeptVariables = ["PATH", "HOME", "TMPDIR", "TZ", "GOMAXPROCS", "GOMEMLIMIT"];

    // Set only for a child process; the runtime reaps the child as long as this object is alive.
    private readonly Process? _child;
    private readonly long? _start;

    private ServerProcess(int pid, long? start, Process? child)
    {
        Pid = pid;
        _start = start;
        _child = child;
    }

    internal int Pid { get; }

    /// <summary>Whether the process has exited; a zombie counts as exited.</summary>
    internal bool HasEnded => StartOf(Pid) is not { } start || start != _start;

    /// <summary>Starts a server.</summary>
    /// <exception cref="SwarmException">It cannot be started.</exception>
    internal static ServerProcess Start(string executable, BrokerFiles files)
    {
        // The shell only appends the output to the file; exec keeps the process id.
        ProcessStartInfo start =
            new("/bin/sh", ["-c", "exec \"$0\" -c \"$1\" >>\"$2\" 2>&1", executable, files.Config, files.LogFile])
            {
                WorkingDirectory = files.Folder,
                StartDetached = true,
            };
        foreach (string name in start.Environment.Keys.Except(KeptVariables).ToArray())
        {
            start.Environment.Remove(name);
        }

        try
        {
            Process child = HostProgram.Start(start);
            return new ServerProcess(child.Id, StartOf(child.Id), child);
        }
        catch (Win32Exception e)
        {
            throw new SwarmException(
                ErrorCode.BrokerUnavailable, $"the broker cannot be started in '{files.Folder}': {e.Message}", e);
        }
    }

    /// <summary>Adopts the server running with these files; null if there is none.</summary>
    internal static ServerProcess? TryAdopt(BrokerFiles files) =>
        files.Pid() is { } pid && StartOf(pid) is { } start && Serves(pid, files.Config)
            ? new ServerProcess(pid, start, child: null)
            : null;

    /// <summary>Sends SIGTERM, then SIGKILL after the timeout, and waits for the exit.</summary>
    /// <returns>Whether SIGTERM sufficed.</returns>
    /// <exception cref="SwarmException">The process survived SIGKILL.</exception>
    internal async Task<bool> StopAsync(TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        Signal(Libc.SignalTerminate);
        if (await WaitForExitAsync(() => HasEnded, timeout, time, cancellationToken))
        {
            return true;
        }

        Signal(Libc.SignalKill);
        return await WaitForExitAsync(() => HasEnded, KillTimeout, time, cancellationToken)
            ? false
            : throw new SwarmException(
                ErrorCode.BrokerUnavailable,
                $"the broker (process {Pid}) was killed but has not exited, possibly because its disk hangs: see "
                + "'dmesg'");
    }

    /// <summary>Polls until a process has exited; false on timeout.</summary>
    internal static async Task<bool> WaitForExitAsync(
        Func<bool> hasEnded, TimeSpan timeout, TimeProvider time, CancellationToken cancellationToken)
    {
        long started = time.GetTimestamp();
        while (!hasEnded())
        {
            if (time.GetElapsedTime(started) >= timeout)
            {
                return false;
            }

            await PollPause.WaitAsync(started, time, cancellationToken);
        }

        return true;
    }

    /// <summary>Makes the server reload its configuration.</summary>
    internal void Reload() => Signal(Libc.SignalHangUp);

    /// <summary>Sends SIGKILL. Acknowledged writes are already on disk.</summary>
    internal void Kill() => Signal(Libc.SignalKill);

    /// <summary>Releases the handle and leaves the server running.</summary>
    public void Dispose() => _child?.Dispose();

    private void Signal(int signal)
    {
        if (!HasEnded)
        {
            _ = Libc.Kill(Pid, signal);
        }
    }

    private static bool Serves(int pid, string config)
    {
        try
        {
            return File.ReadAllText($"/proc/{pid}/cmdline").Split('\0').Contains(config);
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static long? StartOf(int pid) => ProcessStat.Read(pid) is { IsGone: false } seen ? seen.Start : null;
}
