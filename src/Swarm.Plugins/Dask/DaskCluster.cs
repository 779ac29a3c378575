using System.Globalization;
using System.Text.Json;
using Swarm.Model;
using Swarm.Plugins.Batch;
using Swarm.Plugins.Python;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Dask;

/// <summary>
/// A Dask scheduler and its workers on this machine, for one attempt. They are processes of the attempt and always end
/// with it. They accept only the holders of the attempt's key, and serve no HTTP.
/// </summary>
internal sealed class DaskCluster : IAsyncDisposable
{
    private const string Loopback = "127.0.0.1";
    private const string Preload = "swarm_dask.py";
    private const int MilliCoresPerCore = 1000;

    private static readonly TimeSpan s_startTimeout = TimeSpan.FromSeconds(60);
    private static readonly TimeSpan s_pollInterval = TimeSpan.FromMilliseconds(50);

    private readonly ActivityContext _context;
    private readonly PythonEnvironment _python;
    private readonly CancellationTokenSource _stop;
    private readonly string _folder;
    private readonly ProgressFile? _progress;
    private readonly Task<ProcessResult> _scheduler;
    private Task<ProcessResult>? _workers;

    private DaskCluster(ActivityContext context, PythonEnvironment python, CancellationToken cancellationToken)
    {
        _context = context;
        _python = python;
        _folder = Path.Combine(context.WorkingDirectory, ".dask");
        if (!context.HasKept(_folder))
        {
            // An earlier attempt in the same working directory may have left the folder, or a link of this name.
            if (Directory.Exists(_folder))
            {
                Directory.Delete(_folder, recursive: true);
            }

            Directory.CreateDirectory(_folder);
            DaskKey.Write(KeyFile, context.CreateKeyPem());
            File.WriteAllText(Path.Combine(_folder, Preload), EmbeddedScript.Read(Preload));
            _progress = new ProgressFile(_folder);
        }

        _stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        _scheduler = RunAsync("scheduler", "--port", "0");
    }

    /// <summary>The scheduler's address.</summary>
    internal string Address { get; private set; } = "";

    private string SchedulerFile => Path.Combine(_folder, "scheduler.json");

    private string KeyFile => Path.Combine(_folder, "key.pem");

    /// <summary>The scheduler's task counts; null until a task has been submitted.</summary>
    internal ActivityProgress? ReadProgress() => _progress?.Read();

    /// <summary>Gives a process the variables with which the cluster accepts it.</summary>
    internal ProcessSpec WithKey(ProcessSpec process)
    {
        Dictionary<string, string> variables = new(process.Environment);
        foreach ((string name, string value) in DaskKey.VariablesFor(KeyFile))
        {
            variables[name] = value;
        }

        return process with { Environment = variables };
    }

    /// <summary>Starts a cluster with one worker per requested core.</summary>
    /// <exception cref="SwarmException">It did not start; the message includes its output.</exception>
    internal static async ValueTask<DaskCluster> StartAsync(
        ActivityContext context, PythonEnvironment python, CancellationToken cancellationToken)
    {
        DaskCluster cluster = new(context, python, cancellationToken);
        try
        {
            await cluster.WaitForSchedulerAsync(cancellationToken);
            cluster._workers = cluster.RunAsync(cluster.WorkerArguments());
            return cluster;
        }
        catch
        {
            await cluster.DisposeAsync();
            throw;
        }
    }

    /// <summary>Completes with a failure if the scheduler or the workers exit.</summary>
    internal async Task<PluginOutcome> WhenFailedAsync()
    {
        Task<ProcessResult> first = await Task.WhenAny(_scheduler, _workers!);
        string who = first == _scheduler ? "scheduler" : "workers";
        PluginOutcome end = ProcessOutcome.Describe(await first, null);
        return new PluginOutcome(
            end.IsDone ? ErrorCode.ExitCode : end.Code,
            $"the Dask {who} ended before the work did: {(end.IsDone ? "exit code 0" : end.Message)}")
        {
            Facts = (end.IsDone ? StatusFacts.OfExit(0) : end.Facts) with { IsOfPart = true },
        };
    }

    /// <summary>Stops the workers and the scheduler, and waits for them.</summary>
    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        Task all = Task.WhenAll(_workers ?? _scheduler, _scheduler);
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
        _progress?.Dispose();
        Directory.Delete(_folder, recursive: true);
    }

    private string[] WorkerArguments()
    {
        int count = Math.Max(1, _context.Spec.Resources.MilliCores / MilliCoresPerCore);
        long memory = _context.Spec.Resources.MemoryBytes / count;
        return
        [
            "worker", "--nworkers", count.ToString(CultureInfo.InvariantCulture), "--nthreads", "1",
            "--memory-limit", memory.ToString(CultureInfo.InvariantCulture),

            // A nanny copies its preload script to the local directory, which must therefore be another.
            "--preload-nanny", Path.Combine(_folder, Preload), "--local-directory", Path.Combine(_folder, "workers"),
        ];
    }

    private Task<ProcessResult> RunAsync(params string[] arguments)
    {
        ProcessSpec server = WithKey(_python.Run(
        [
            "-m", "dask", .. arguments, "--protocol", "tls", "--host", Loopback, "--scheduler-file", SchedulerFile,
            "--no-dashboard", "--dashboard-address", $"{Loopback}:0", "--preload", Path.Combine(_folder, Preload),
        ]));
        server = server with
        {
            // The HTTP servers listen for a moment before the preload script closes them.
            Environment = new Dictionary<string, string>(server.Environment)
            {
                ["DASK_DISTRIBUTED__SCHEDULER__HTTP__ROUTES"] = "[]",
                ["DASK_DISTRIBUTED__WORKER__HTTP__ROUTES"] = "[]",
            },
            OutputPath = null,
            ErrorPath = null,
        };
        return _context.Processes.RunAsync(server, _stop.Token).AsTask();
    }

    // The scheduler writes its file once it is listening.
    private async ValueTask WaitForSchedulerAsync(CancellationToken cancellationToken)
    {
        for (int poll = 0; poll < s_startTimeout / s_pollInterval; poll++)
        {
            if (_scheduler.IsCompleted)
            {
                PluginOutcome end = ProcessOutcome.Describe(await _scheduler, null);
                throw new SwarmException(ErrorCode.CannotStart, $"the Dask scheduler did not start: {end.Message}");
            }

            if (TryRead())
            {
                return;
            }

            await Task.Delay(s_pollInterval, _context.Time, cancellationToken);
        }

        throw new SwarmException(
            ErrorCode.CannotStart, $"the Dask scheduler did not listen within {s_startTimeout.TotalSeconds} s");
    }

    private bool TryRead()
    {
        try
        {
            // The scheduler may run on a worker's host.
            SharedFiles.Revalidate(SchedulerFile);
            using JsonDocument file = JsonDocument.Parse(File.ReadAllBytes(SchedulerFile));
            Address = file.RootElement.GetProperty("address").GetString()!;
            return true;
        }
        catch (Exception early) when (early is IOException or JsonException)
        {
            return false;
        }
    }
}
