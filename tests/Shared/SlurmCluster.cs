using System.Diagnostics;
using System.Net;

namespace Swarm.Tests;

/// <summary>
/// A private Slurm cluster on this host: one controller and virtual nodes on free ports. Disposal cancels all jobs and
/// kills its processes by PID.
/// </summary>
internal sealed class SlurmCluster : IAsyncDisposable
{
    /// <summary>The required programs.</summary>
    internal static readonly string[] Tools = ["slurmctld", "slurmd", "munged", "sbatch"];

    /// <summary>The core count that each node reports, regardless of the host.</summary>
    internal const int CoresOfNode = 4;

    /// <summary>The version that <c>scripts/install-htcondor.sh</c> unpacks from Debian 13.</summary>
    internal const string NewerVersion = "24.11";

    private const string CgroupRoot = "/sys/fs/cgroup/memory";
    private const string NoAccounting = "AccountingStorageType=accounting_storage/none";
    private const string MemoryByPolling = "TaskPlugin=task/none\nJobAcctGatherParams=OverMemoryKill";

    private static readonly string s_sizeOfNode = $"CPUs={CoresOfNode} RealMemory=2000";

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);

    private static readonly Lazy<string?> s_defaultInstallation = new(SelectDefaultInstallation);

    private readonly List<Process> _nodes = [];
    private readonly List<Process> _accountingDaemons = [];
    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-slurm-").FullName;
    private Process? _munge;
    private Process? _controller;

    // Slurm names cgroups after nodes only, so only one of several concurrent clusters may use them.
    private readonly bool _usesCgroups;

    // The folder of an unpacked Slurm, or null for the host's own.
    private readonly string? _installation;

    private readonly Place? _place;

    private SlurmCluster(bool isManaged, string? installation, Place? place)
    {
        _place = place;
        _usesCgroups = isManaged && EnforcesMemory;
        _installation = installation;
    }

    /// <summary>A value of <c>PATH</c> that finds the commands of this cluster's version.</summary>
    internal string SearchPath => GetSearchPath(_installation);

    /// <summary>The line of slurm.conf and slurmdbd.conf that finds the plugins of this cluster's version.</summary>
    internal string PluginSetting => _installation is null ? "" : $"PluginDir={_installation}/plugins";

    /// <summary>The value of <c>SLURM_CONF</c>.</summary>
    internal string Configuration => Path.Combine(_folder, "slurm.conf");

    /// <summary>
    /// Whether the kernel can enforce a managed cluster's memory limits. This Slurm needs cgroups v1 for that.
    /// </summary>
    internal static bool EnforcesMemory => File.Exists($"{CgroupRoot}/memory.limit_in_bytes");

    /// <summary>The size of the controller's log.</summary>
    internal long LoggedBytes => new FileInfo(Log).Length;

    private string Log => $"{_folder}/log/slurmctld.log";

    /// <summary>Starts a cluster and waits until all its nodes are idle.</summary>
    /// <param name="nodes">The number of nodes.</param>
    /// <param name="graceSeconds">The time between SIGTERM and SIGKILL.</param>
    /// <param name="isManaged">
    /// Whether to add accounts and limits, fake GPUs, features, kernel memory limits and the preempting partition
    /// <c>urgent</c>.
    /// </param>
    /// <param name="version">An unpacked version. The default is <c>SWARM_TEST_SLURM</c>, or else the host's.</param>
    /// <param name="place">Where it runs, if not on this host's loopback.</param>
    internal static async Task<SlurmCluster> StartAsync(
        int nodes, int graceSeconds = 2, bool isManaged = false, string? version = null, Place? place = null)
    {
        string? installation = version is null ? s_defaultInstallation.Value : FindInstallation(version);
        SlurmCluster cluster = new(isManaged, installation, place);
        try
        {
            SlurmAccounting? accounting = cluster.Write(nodes, graceSeconds, isManaged);
            cluster._munge = cluster.StartDaemon(
                "munged", "--foreground", "--force", $"--key-file={cluster._folder}/munge/key",
                $"--socket={cluster._folder}/munge.sock", $"--pid-file={cluster._folder}/munge/pid",
                $"--log-file={cluster._folder}/munge/log", $"--seed-file={cluster._folder}/munge/seed");
            await cluster.HoldsAsync(() => Task.FromResult(File.Exists($"{cluster._folder}/munge.sock")), "munged");
            await (accounting?.StartAsync(cluster._accountingDaemons.Add) ?? Task.CompletedTask);
            cluster.StartController();
            string[] stepDaemon = installation is null ? [] : ["-d", $"{installation}/bin/slurmstepd"];
            for (int i = 1; i <= nodes; i++)
            {
                cluster._nodes.Add(
                    cluster.StartDaemon("slurmd", ["-D", "-f", cluster.Configuration, "-N", $"v{i}", .. stepDaemon]));
            }

            await cluster.HoldsAsync(
                async () => await cluster.RunAsync("sinfo", "-h", "-t", "idle", "-o", "%D") == $"{nodes}",
                "idle nodes");
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs a Slurm command and returns its output.</summary>
    internal async Task<string> RunAsync(string program, params string[] arguments)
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
        (await RunAsync("squeue", "-h", "-o", "%i")).Split('\n', StringSplitOptions.RemoveEmptyEntries);

    /// <summary>Starts or restarts the controller.</summary>
    internal void StartController() => _controller = StartDaemon("slurmctld", "-D", "-f", Configuration);

    internal async Task KillControllerAsync() => await KillAsync(_controller);

    /// <summary>Kills a node's daemon and marks the node as down.</summary>
    internal async Task LoseNodeAsync(string name)
    {
        await KillAsync(_nodes[int.Parse(name[1..]) - 1]);
        await RunAsync("scontrol", "update", $"nodename={name}", "state=down", "reason=lost");
    }

    /// <summary>Polls until a condition holds; a timeout reports the controller's log.</summary>
    internal async Task HoldsAsync(Func<Task<bool>> condition, string what)
    {
        try
        {
            await Testbed.Until.HoldsAsync(condition, s_timeout, what);
        }
        catch (TimeoutException late) when (File.Exists(Log))
        {
            throw new TimeoutException($"{late.Message}\n{string.Join('\n', File.ReadLines(Log).TakeLast(100))}", late);
        }
    }

    public async ValueTask DisposeAsync()
    {
        if (_controller is { HasExited: false })
        {
            await RunAsync("scancel", _place is null ? $"--user={Environment.UserName}" : "--partition=main");
            await HoldsAsync(async () => (await JobsAsync()).Length == 0, "no jobs are left");
        }

        foreach (Process? daemon in (Process?[])[.. _nodes, _controller, .. _accountingDaemons, _munge])
        {
            await KillAsync(daemon);
            daemon?.Dispose();
        }

        KillOrphans();
        if (_usesCgroups)
        {
            await HoldsAsync(() => Task.FromResult(RemoveCgroups()), "the memory groups are empty");
        }

        Directory.Delete(_folder, recursive: true);
    }

    private static string? SelectDefaultInstallation()
    {
        if (Environment.GetEnvironmentVariable("SWARM_TEST_SLURM") is not { Length: > 0 } version)
        {
            return null;
        }

        // Agents and jobs inherit this process's PATH, and their commands must match the daemons.
        string installation = FindInstallation(version);
        Environment.SetEnvironmentVariable("PATH", GetSearchPath(installation));
        return installation;
    }

    private static string FindInstallation(string version)
    {
        string folder = Path.GetFullPath($"../../../tools/slurm-{version}", AppContext.BaseDirectory);
        return Directory.Exists(folder) ? folder : throw new DirectoryNotFoundException(
            $"{folder} is missing; as root, 'scripts/install.sh test' unpacks Slurm {NewerVersion}");
    }

    private static string GetSearchPath(string? installation) =>
        (installation is null ? "" : $"{installation}/bin:") + Environment.GetEnvironmentVariable("PATH");

    // Killed daemons leave their cgroups behind. A cgroup is busy until its last process exits.
    private static bool RemoveCgroups()
    {
        try
        {
            foreach (string group in Directory.GetDirectories(CgroupRoot, "slurm_v*"))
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

    private static async Task KillAsync(Process? daemon)
    {
        if (daemon is { HasExited: false })
        {
            daemon.Kill();
            await daemon.WaitForExitAsync();
        }
    }

    // The jobs of a lost node outlive its daemon. They have this cluster's SLURM_CONF in their environment.
    private void KillOrphans()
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
                    // The process has already exited.
                }
            }
        }
    }

    // Daemons also log to their terminal. An unread pipe fills after a few hundred jobs and blocks the daemon.
    internal Process StartDaemon(string program, params string[] arguments) =>
        Start("/bin/sh", ["-c", "exec \"$@\" >/dev/null 2>&1", "sh", program, .. arguments]);

    private Process Start(string program, params string[] arguments)
    {
        // The daemons are in folders that only root has on its PATH. env execs the program.
        ProcessStartInfo start = new("/usr/bin/env", [.. _place?.Prefix ?? [], program, .. arguments])
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _folder,
        };
        start.Environment["SLURM_CONF"] = Configuration;
        start.Environment["PATH"] = $"{SearchPath}:/usr/local/sbin:/usr/sbin:/sbin";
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
        (string user, string address) = (Environment.UserName, _place?.Address ?? "127.0.0.1");
        File.WriteAllText(Configuration, $"""
            ClusterName=swarm
            {PluginSetting}
            SlurmctldHost={host}({address})
            {(_place is null ? "CommunicationParameters=NoInAddrAny,NoCtldInAddrAny" : "")}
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
            TmpFS={_folder}/spool/%n
            ProctrackType=proctrack/linuxproc
            JobAcctGatherType=jobacct_gather/linux
            JobAcctGatherFrequency=1
            {(_usesCgroups ? "TaskPlugin=task/cgroup" : MemoryByPolling)}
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
            {(accounting is null ? NoAccounting : WriteManaged(accounting))}
            {string.Join('\n', Enumerable.Range(1, nodes).Select(i =>
                $"NodeName=v{i} NodeHostname={host} NodeAddr={address} Port={ports[i]} {s_sizeOfNode}"
                + (isManaged ? " Gres=gpu:2 Feature=fast" : "")))}
            PartitionName=main Nodes=ALL Default=YES MaxTime=1:00:00 State=UP
            {(isManaged ? "PartitionName=urgent Nodes=ALL PriorityTier=9 State=UP" : "")}

            """);
        return accounting;
    }

    // GPUs must be device files, and these exist on every machine.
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

    /// <summary>A network namespace of the test.</summary>
    /// <param name="Prefix">A command that execs its arguments there.</param>
    internal sealed record Place(string[] Prefix, string Address);
}
