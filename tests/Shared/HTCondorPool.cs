using System.Diagnostics;

namespace Swarm.Tests;

/// <summary>A personal HTCondor pool on loopback, made of the programs of scripts/install-htcondor.sh.</summary>
internal sealed class HTCondorPool : IAsyncDisposable
{
    /// <summary>The largest array that the pool accepts.</summary>
    internal const int MaxJobsPerSubmission = 3;

    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(90);

    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-condor-").FullName;
    private Process? _master;

    /// <summary>The value of <c>CONDOR_CONFIG</c>.</summary>
    internal string Configuration => Path.Combine(_folder, "condor_config");

    /// <summary>A value of <c>PATH</c> that starts with the pool's commands.</summary>
    internal string SearchPath => $"{_folder}/bin:{Environment.GetEnvironmentVariable("PATH")}";

    /// <summary>Starts the pool and waits until it has a slot and a schedd.</summary>
    internal static async Task<HTCondorPool> StartAsync()
    {
        HTCondorPool pool = new();
        try
        {
            pool.Write(Path.GetDirectoryName(RequiresToolAttribute.Find("condor_master"))!);
            pool._master = pool.Start("sh", "-c", "exec condor_master -f >/dev/null 2>&1");
            await pool.HoldsAsync(
                async () => await pool.RunAsync("condor_status", "-any", "-af", "MyType") is var types
                    && types.Split('\n') is var lines && lines.Contains("Scheduler") && lines.Contains("Machine"),
                "the pool is up");
            return pool;
        }
        catch
        {
            await pool.DisposeAsync();
            throw;
        }
    }

    /// <summary>Runs one of HTCondor's commands and returns its output.</summary>
    internal async Task<string> RunAsync(params string[] command)
    {
        using Process process = Start(command);
        Task<string> error = process.StandardError.ReadToEndAsync();
        string output = await process.StandardOutput.ReadToEndAsync();
        await error;
        await process.WaitForExitAsync();
        return output.Trim();
    }

    /// <summary>Polls until a condition holds; a timeout reports the pool's logs.</summary>
    internal async Task HoldsAsync(Func<Task<bool>> condition, string what)
    {
        try
        {
            await Testbed.Until.HoldsAsync(condition, s_timeout, what);
        }
        catch (TimeoutException late)
        {
            IEnumerable<string> logs =
                Directory.GetFiles($"{_folder}/log", "*Log").SelectMany(log => File.ReadLines(log).TakeLast(10));
            throw new TimeoutException($"{late.Message}\n{string.Join('\n', logs)}", late);
        }
    }

    // The master is process 1 of its own namespace, so the kernel ends every daemon and job with it.
    public async ValueTask DisposeAsync()
    {
        if (_master is not null)
        {
            string children = $"/proc/{_master.Id}/task/{_master.Id}/children";
            if (!_master.HasExited && int.TryParse(await File.ReadAllTextAsync(children), out int first))
            {
                using Process init = Process.GetProcessById(first);
                init.Kill();
            }
            else
            {
                _master.Kill();
            }

            await _master.WaitForExitAsync();
            _master.Dispose();
        }

        Directory.Delete(_folder, recursive: true);
    }

    private Process Start(params string[] command)
    {
        ProcessStartInfo start = new("/usr/bin/env", command)
        {
            RedirectStandardOutput = true,
            RedirectStandardError = true,
            WorkingDirectory = _folder,
        };
        start.Environment["CONDOR_CONFIG"] = Configuration;
        start.Environment["PATH"] = SearchPath;
        return Process.Start(start)!;
    }

    private void Write(string programs)
    {
        foreach (string folder in (string[])["bin", "log", "spool", "execute", "lock"])
        {
            Directory.CreateDirectory(Path.Combine(_folder, folder));
        }

        // HTCondor takes no job from root. In a user namespace the test's user appears as user 1.
        foreach (string program in Directory.GetFiles(programs, "condor_*"))
        {
            string name = Path.GetFileName(program);
            string own = name == "condor_master" ? "--pid --mount-proc --kill-child" : "";
            string wrapper = $"{_folder}/bin/{name}";
            File.WriteAllText(
                wrapper, $"#!/bin/sh\nexec unshare --map-user=1 --map-group=1 {own} '{program}' \"$@\"\n");
            File.SetUnixFileMode(wrapper, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        }

        File.WriteAllText(Configuration, $"""
            RELEASE_DIR = {programs}/../root/usr
            SBIN = {programs}
            BIN = {programs}
            LIBEXEC = {_folder}/none
            LOCAL_DIR = {_folder}
            LOG = {_folder}/log
            SPOOL = {_folder}/spool
            EXECUTE = {_folder}/execute
            LOCK = {_folder}/lock
            RUN = {_folder}/lock
            LOCAL_DISK_LOCK_DIR = {_folder}/lock
            USER_CONFIG_FILE =
            DAEMON_LIST = MASTER COLLECTOR NEGOTIATOR SCHEDD STARTD
            NETWORK_INTERFACE = 127.0.0.1
            BIND_ALL_INTERFACES = false
            ENABLE_IPV6 = false
            NO_DNS = true
            DEFAULT_DOMAIN_NAME = test
            CONDOR_HOST = 127.0.0.1
            COLLECTOR_HOST = 127.0.0.1:{LoopbackPort.Reserve()}
            USE_SHARED_PORT = false
            SEC_DEFAULT_AUTHENTICATION = REQUIRED
            SEC_DEFAULT_AUTHENTICATION_METHODS = FS
            SEC_PASSWORD_DIRECTORY = {_folder}/lock
            SEC_TOKEN_POOL_SIGNING_KEY_FILE = {_folder}/lock/pool
            TRUST_DOMAIN_CAFILE = {_folder}/lock/ca.pem
            TRUST_DOMAIN_CAKEY = {_folder}/lock/ca.key
            ALLOW_READ = $(USERNAME)@*
            ALLOW_WRITE = $(ALLOW_READ) condor@*
            ALLOW_DAEMON = $(ALLOW_WRITE)
            ALLOW_NEGOTIATOR = $(ALLOW_WRITE)
            ALLOW_ADMINISTRATOR = $(ALLOW_WRITE)
            NUM_CPUS = 12
            MEMORY = 8000
            BASE_CGROUP =
            RUNBENCHMARKS = false
            STARTD_CRON_JOBLIST =
            STARTD_DETECT_GPUS = false
            ENABLE_FILE_TRANSFER = false
            ENABLE_URL_TRANSFERS = false
            ENABLE_KERNEL_TUNING = false
            JAVA =
            DOCKER =
            SINGULARITY =
            PREEN =
            MAIL = /bin/true
            MachineMaxVacateTime = 20
            CONDOR_FSYNC = false
            UPDATE_INTERVAL = 2
            SCHEDD_INTERVAL = 2
            SCHEDD_MIN_INTERVAL = 0
            NEGOTIATOR_INTERVAL = 1
            NEGOTIATOR_MIN_INTERVAL = 1
            NEGOTIATOR_CYCLE_DELAY = 1
            PERIODIC_EXPR_INTERVAL = 1
            MAX_JOBS_PER_SUBMISSION = {MaxJobsPerSubmission}

            """);
    }
}
