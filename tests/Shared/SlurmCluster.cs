using System.Diagnostics;
using System.Net;

namespace Swarm.Tests;

/// <summary>
/// A private Slurm cluster on this host: one controller and virtual nodes, on free ports, as children of the test. Its
/// end cancels all jobs and ends every process of it by its number.
/// </summary>
internal sealed class SlurmCluster : IAsyncDisposable
{
    /// <summary>The programs it needs.</summary>
    internal static readonly string[] Tools = ["slurmctld", "slurmd", "munged", "sbatch"];

    /// <summary>How many cores each node says it has, whatever this host has.</summary>
    internal const int CoresOfNode = 4;

    private const string Groups = "/sys/fs/cgroup/memory";
    private const string Plain = "AccountingStorageType=accounting_storage/none";
    private const string MemoryByLooking = "TaskPlugin=task/none\nJobAcctGatherParams=OverMemoryKill";

    private static readonly string s_sizeOfNode = $"CPUs={CoresOfNode} RealMemory=2000";

    private static readonly TimeSpan s_patience = TimeSpan.FromSeconds(60);

    private readonly List<Process> _nodes = [];
    private readonly List<Process> _books = [];
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-slurm-").FullName;
    private Process? _munge;
    private Process? _controller;

    // Groups are named after nodes alone, so of clusters side by side only one may have them.
    private readonly bool _hasGroups;

    private SlurmCluster(bool isManaged) => _hasGroups = isManaged && WatchesMemory;

    /// <summary>The configuration, by which every program finds the cluster: the value of <c>SLURM_CONF</c>.</summary>
    internal string Configuration => Path.Combine(_folder, "slurm.conf");

    /// <summary>
    /// Whether the kernel can end a job of a managed cluster for its memory: this Slurm does it by groups of version 1.
    /// </summary>
    internal static bool WatchesMemory => File.Exists($"{Groups}/memory.limit_in_bytes");

    /// <summary>How much the controller has logged.</summary>
    internal long LoggedBytes => new FileInfo(Log).Length;

    private string Log => $"{_folder}/log/slurmctld.log";

    /// <summary>Starts a cluster and waits until all of its nodes are idle.</summary>
    /// <param name="nodes">How many there are.</param>
    /// <param name="graceSeconds">How long a job may go on that was asked to end.</param>
    /// <param name="isManaged">
    /// Whether it has what sites have: accounts and their limits, accelerators (which are none), features, memory that
    /// the kernel watches, and the partition <c>urgent</c>, which takes its machines from the others.
    /// </param>
    internal static async Task<SlurmCluster> StartAsync(int nodes, int graceSeconds = 2, bool isManaged = false)
    {
        SlurmCluster cluster = new(isManaged);
        try
        {
            SlurmAccounting? accounting = cluster.Write(nodes, graceSeconds, isManaged);
            cluster._munge = cluster.StartDaemon(
                "munged", "--foreground", "--force", $"--key-file={cluster._folder}/munge/key",
                $"--socket={cluster._folder}/munge.sock", $"--pid-file={cluster._folder}/munge/pid",
                $"--log-file={cluster._folder}/munge/log", $"--seed-file={cluster._folder}/munge/seed");
            await cluster.HoldsAsync(() => Task.FromResult(File.Exists($"{cluster._folder}/munge.sock")), "munged");
            await (accounting?.StartAsync(cluster._books.Add) ?? Task.CompletedTask);
            cluster.StartController();
            for (int i = 1; i <= nodes; i++)
            {
                cluster._nodes.Add(cluster.StartDaemon("slurmd", "-D", "-f", cluster.Configuration, "-N", $"v{i}"));
            }

            await cluster.HoldsAsync(
                async () => await cluster.AskAsync("sinfo", "-h", "-t", "idle", "-o", "%D") == $"{nodes}",
                "idle nodes");
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs one of Slurm's programs; the answer is what it printed.</summary>
    internal async Task<string> AskAsync(string program, params string[] arguments)
    {
        using Process process = Start(program, arguments);
        Task<string> error = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync();
        await error;
        await process.WaitForExitAsync();
        return output.Trim();
    }

    /// <summary>The ids of jobs that have not ended.</summary>
    internal async Task<string[]> JobsAsync() =>
        (await AskAsync("squeue", "-h", "-o", "%i")).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Starts the controller, or starts it again.</summary>
    internal void StartController() => _controller = StartDaemon("slurmctld", "-D", "-f", Configuration);

    /// <summary>kill -9 for the controller.</summary>
    internal async Task KillControllerAsync() => await EndAsync(_controller);

    /// <summary>kill -9 for a node's daemon, and the controller is told that the node is lost.</summary>
    internal async Task LoseNodeAsync(string name)
    {
        await EndAsync(_nodes[int.Parse(name[1..]) - 1]);
        await AskAsync("scontrol", "update", $"nodename={name}", "state=down", "reason=lost");
    }

    /// <summary>Waits for something that the cluster does.</summary>
    internal async Task HoldsAsync(Func<Task<bool>> condition, string what)
    {
        using PeriodicTimer timer = new(TimeSpan.FromMilliseconds(50));
        long begun = Stopwatch.GetTimestamp();
        while (!await condition())
        {
            if (Stopwatch.GetElapsedTime(begun) > s_patience)
            {
                throw new TimeoutException(
                    $"not within {s_patience.TotalSeconds} s: {what}\n"
                    + (File.Exists(Log) ? File.ReadAllText(Log) : ""));
            }

            await timer.WaitForNextTickAsync();
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_controller is { HasExited: false })
        {
            await AskAsync("scancel", $"--user={Environment.UserName}");
            await HoldsAsync(async () => (await JobsAsync()).Length == 0, "no jobs are left");
        }

        foreach (Process? daemon in (Process?[])[.. _nodes, _controller, .. _books, _munge])
        {
            await EndAsync(daemon);
            daemon?.Dispose();
        }

        EndStrays();
        if (_hasGroups)
        {
            await HoldsAsync(() => Task.FromResult(RemoveGroups()), "the memory groups are empty");
        }

        Directory.Delete(_folder, recursive: true);
    }

    // Daemons that are killed leave their groups behind; a group is busy until the last process in it is gone.
    private static bool RemoveGroups()
    {
        try
        {
            foreach (string group in Directory.GetDirectories(Groups, "slurm_v*"))
            {
                Array.ForEach(
                    [.. Directory.GetDirectories(group, "*", SearchOption.AllDirectories).OrderDescending(), group],
                    Directory.Delete);
            }

            return true;
        }
        catch (IOException)
        {
            return false;
        }
    }

    private static async Task EndAsync(Process? daemon)
    {
        if (daemon is { HasExited: false })
        {
            daemon.Kill();
            await daemon.WaitForExitAsync();
        }
    }

    // What a lost node ran goes on without its daemon. It carries our configuration in its environment.
    private void EndStrays()
    {
        foreach (Process process in Process.GetProcesses())
        {
            using (process)
            {
                try
                {
                    if (process.Id != Environment.ProcessId && File.ReadAllText($"/proc/{process.Id}/environ")
                        .Split('\0').Contains($"SLURM_CONF={Configuration}"))
                    {
                        process.Kill();
                    }
                }
                catch (Exception gone) when (gone is IOException or UnauthorizedAccessException
                    or InvalidOperationException)
                {
                    // It ended by itself.
                }
            }
        }
    }

    // Daemons tell all that they log to their terminal as well. A pipe that nobody reads is full after some hundred
    // jobs, and who writes into it then stands still.
    internal Process StartDaemon(string program, params string[] arguments) =>
        Start("/bin/sh", ["-c", "exec \"$@\" >/dev/null 2>&1", "sh", program, .. arguments]);

    private Process Start(string program, params string[] arguments)
    {
        // Its daemons lie in folders that only root has on its PATH; env becomes the program.
        ProcessStartInfo start = new("/usr/bin/env", [program, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _folder,
        };
        start.Environment["SLURM_CONF"] = Configuration;
        start.Environment["PATH"] += ":/usr/local/sbin:/usr/sbin:/sbin";
        return Process.Start(start)!;
    }

    private SlurmAccounting? Write(int nodes, int graceSeconds, bool isManaged)
    {
        foreach (string folder in (string[])["state", "spool", "log", "munge"])
        {
            Directory.CreateDirectory(Path.Combine(_folder, folder));
        }

        const UnixFileMode Owner = UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute;
        File.SetUnixFileMode(
            _folder, Owner | UnixFileMode.GroupExecute | UnixFileMode.OtherExecute | UnixFileMode.OtherRead);
        File.SetUnixFileMode($"{_folder}/munge", Owner);
        byte[] key = new byte[1024];
        Random.Shared.NextBytes(key);
        File.WriteAllBytes($"{_folder}/munge/key", key);
        File.SetUnixFileMode($"{_folder}/munge/key", UnixFileMode.UserRead | UnixFileMode.UserWrite);
        int[] ports = LoopbackPort.Reserve(nodes + 2);
        SlurmAccounting? accounting = isManaged ? new SlurmAccounting(this, _folder, ports[^1]) : null;
        string host = Dns.GetHostName().Split('.')[0];
        string user = Environment.UserName;
        File.WriteAllText(Configuration, $"""
            ClusterName=swarm
            SlurmctldHost={host}(127.0.0.1)
            CommunicationParameters=NoInAddrAny,NoCtldInAddrAny
            SlurmUser={user}
            SlurmdUser={user}
            AuthType=auth/munge
            AuthInfo=socket={_folder}/munge.sock
            CredType=cred/munge
            SlurmctldPort={ports[0]}
            SlurmctldPidFile={_folder}/slurmctld.pid
            SlurmctldLogFile={Log}
            StateSaveLocation={_folder}/state
            SlurmdPidFile={_folder}/slurmd-%n.pid
            SlurmdLogFile={_folder}/log/slurmd-%n.log
            SlurmdSpoolDir={_folder}/spool/%n
            ProctrackType=proctrack/linuxproc
            JobAcctGatherType=jobacct_gather/linux
            JobAcctGatherFrequency=1
            {(_hasGroups ? "TaskPlugin=task/cgroup" : MemoryByLooking)}
            JobCompType=jobcomp/none
            SelectType=select/cons_tres
            SelectTypeParameters=CR_Core_Memory
            SchedulerType=sched/backfill
            SchedulerParameters=sched_interval=2,bf_interval=2,sched_min_interval=0,batch_sched_delay=0
            MpiDefault=none
            ReturnToService=2
            MinJobAge=300
            SlurmdParameters=config_overrides
            SwitchType=switch/none
            KillWait={graceSeconds}
            DefMemPerCPU=450
            Licenses=beam:1
            {(accounting is null ? Plain : WriteManaged(accounting))}
            {string.Join('\n', Enumerable.Range(1, nodes).Select(i =>
                $"NodeName=v{i} NodeHostname={host} NodeAddr=127.0.0.1 Port={ports[i]} {s_sizeOfNode}"
                + (isManaged ? " Gres=gpu:2 Feature=fast" : "")))}
            PartitionName=main Nodes=ALL Default=YES MaxTime=1:00:00 State=UP
            {(isManaged ? "PartitionName=urgent Nodes=ALL PriorityTier=9 State=UP" : "")}

            """);
        return accounting;
    }

    // Accelerators must be devices: these every machine has.
    private string WriteManaged(SlurmAccounting accounting)
    {
        File.WriteAllText($"{_folder}/gres.conf", "Name=gpu File=/dev/zero\nName=gpu File=/dev/full\n");
        File.WriteAllText($"{_folder}/cgroup.conf", "CgroupPlugin=cgroup/v1\nConstrainRAMSpace=yes\n");
        return $"""
            GresTypes=gpu
            MaxArraySize=4
            PreemptType=preempt/partition_prio
            PreemptMode=CANCEL
            {accounting.Configuration}
            """;
    }
}
