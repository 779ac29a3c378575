using System.Diagnostics;
using System.Globalization;

namespace Swarm.Lab.Nodes;

/// <summary>
/// Injects faults into one agent's processes. Nothing outside them is changed: the full disk is a private file system
/// in memory, and the skewed clock is a preloaded library.
/// </summary>
internal sealed class HostFaults(NodeAgent agent) : IAsyncDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(20);

    private ChildProgram? _tracer;
    private int _broker;

    private AgentDaemon Daemon => agent.Daemon;

    // The agent's disk as its own mount namespace has it.
    private string Disk => $"/proc/{Daemon.ProcessId}/root{agent.Disk}";

    private string Filler => $"{Disk}/filler";

    private string Trace => $"{agent.Folder}trace";

    /// <summary>Tries what a fault needs on a harmless process.</summary>
    /// <returns>Why it cannot be injected here, or null.</returns>
    internal static async Task<string?> GetRefusalReasonAsync(FaultKind kind, string folder) => kind switch
    {
        FaultKind.KillBroker when ThisProgram.Broker is null => "the first agent needs nats-server; install it",
        FaultKind.ClockSkew when FakeClock.Library is null => "clock-skew needs libfaketime; install faketime",
        FaultKind.SlowDisk when SystemTool.Find("strace") is null => "slow-disk needs strace; install it",
        FaultKind.SlowDisk when !await CanTraceAsync() =>
            "slow-disk needs permission to trace a process; run as root, or set kernel.yama.ptrace_scope to 0",
        FaultKind.DiskFull when SystemTool.Find("unshare") is null
            || !await SucceedsAsync([.. TinyDisk.Prefix(folder, 1), "true"]) =>
            "disk-full needs unshare (util-linux), and root or unprivileged user namespaces",
        _ => null,
    };

    internal async Task<TimeSpan> InjectAsync(FaultSetup fault)
    {
        switch (fault.Kind)
        {
            case FaultKind.Kill:
                // As in a crash of the host, the jobs end too. The broker has a fault of its own.
                Signals.Kill(Daemon.ProcessId);
                long killed = Stopwatch.GetTimestamp();
                foreach (int process in Processes.Naming(agent.Folder).Where(one => one != Daemon.FindBroker()))
                {
                    Signals.Kill(process);
                }

                return Stopwatch.GetElapsedTime(killed);
            case FaultKind.Crash:
                Signals.Kill(Daemon.ProcessId);
                break;
            case FaultKind.KillBroker:
                agent.Replace(NodeAgent.BrokerGate, "");
                Signals.Kill(_broker = Daemon.BrokerProcessId);
                break;
            case FaultKind.Pause:
                agent.IsPaused = true;
                Signals.Stop(Daemon.ProcessId);
                break;
            case FaultKind.DiskFull:
                await FillAsync();
                break;
            case FaultKind.SlowDisk:
                agent.Replace("trace", "");
                _tracer =
                    ChildProgram.Start(FsyncFault.Attach(Daemon.ProcessId, FsyncFault.Delay(fault.By), Trace), []);
                break;
            case FaultKind.ClockSkew:
                agent.Replace(
                    NodeAgent.ClockFile, fault.By.TotalSeconds.ToString("+0.###;-0.###", CultureInfo.InvariantCulture));
                break;
            case FaultKind.FailingJobs:
                agent.Replace("failed", "");
                agent.Replace("failing", $"{(int)Math.Round(fault.Share * 1000)}\n");
                break;
            default:
                throw Invariant.Unreachable(fault.Kind);
        }

        return TimeSpan.Zero;
    }

    internal async Task<long> ObserveAsync(FaultSetup fault) => fault.Kind switch
    {
        FaultKind.Kill or FaultKind.Crash => Daemon.HasExited ? 1 : 0,
        FaultKind.KillBroker => Processes.IsAlive(_broker) ? 0 : 1,
        FaultKind.Pause => !Daemon.HasExited && Processes.IsStopped(Daemon.ProcessId) ? 1 : 0,
        FaultKind.DiskFull => await FillAsync() ? 1 : 0,
        FaultKind.SlowDisk => File.ReadLines(Trace).Count(line => line.Contains("(DELAYED)", StringComparison.Ordinal)),
        FaultKind.ClockSkew => (await agent.AskAsync((client, token) => client.StatusAsync(token))).Broker.ClockAhead
            is { } ahead && (ahead + fault.By).Duration() < fault.By.Duration() / 2 ? 1 : 0,
        FaultKind.FailingJobs => File.ReadLines($"{agent.Folder}failed").Count(),
        _ => throw Invariant.Unreachable(fault.Kind),
    };

    internal async Task UndoAsync(FaultSetup fault)
    {
        switch (fault.Kind)
        {
            case FaultKind.Kill or FaultKind.Crash:
                await agent.StartAsync();
                break;
            case FaultKind.KillBroker:
                File.Delete(agent.Folder + NodeAgent.BrokerGate);
                break;
            case FaultKind.Pause when !Daemon.HasExited:
                Signals.Continue(Daemon.ProcessId);
                agent.IsPaused = false;
                break;
            case FaultKind.DiskFull when !Daemon.HasExited:
                File.Delete(Filler);
                break;
            case FaultKind.SlowDisk:
                await DisposeAsync();
                break;
            case FaultKind.ClockSkew:
                agent.Replace(NodeAgent.ClockFile, "+0");
                break;
            case FaultKind.FailingJobs:
                agent.Replace("failing", "");
                break;
            default:
                break;
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (Interlocked.Exchange(ref _tracer, null) is { } tracer)
        {
            await tracer.DisposeAsync();
        }
    }

    private static async Task<bool> SucceedsAsync(string[] command)
    {
        await using ChildProgram program = ChildProgram.Start(command, []);
        return (await program.WaitAsync(s_limit)).ExitCode == 0;
    }

    private static async Task<bool> CanTraceAsync()
    {
        await using ChildProgram subject = ChildProgram.Start(["sleep", "1"], []);
        return await SucceedsAsync(FsyncFault.Attach(subject.ProcessId, FsyncFault.Failure, "/dev/null"));
    }

    // Returns whether a write was refused for lack of space. It never writes more than the small disk holds.
    private async Task<bool> FillAsync()
    {
        const int NoSpace = 28;
        byte[] chunk = new byte[1 << 20];
        try
        {
            await using FileStream file = new(Filler, FileMode.Append, FileAccess.Write, FileShare.ReadWrite, 0);
            while (file.Length <= (long)NodeAgent.SmallDiskMib << 20)
            {
                await file.WriteAsync(chunk);
            }

            return false;
        }
        catch (IOException full) when (full.HResult == NoSpace)
        {
            return true;
        }
    }
}
