using Swarm.Model;
using Swarm.Plugins.Map;
using Swarm.Plugins.Python;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Dask;

/// <summary>
/// Runs a Python script against a private or an existing Dask cluster, or runs a map's elements on the cluster's
/// workers.
/// </summary>
internal sealed class DaskPlugin : IActivityPlugin
{
    private const string SchedulerOption = "scheduler";
    private const string AddressVariable = "DASK_SCHEDULER_ADDRESS";
    private const string Package = "distributed";
    private const string JobFile = ".dask-map.json";

    // Older releases, such as those for Python 3.6 and 3.7, lack the command 'dask scheduler'.
    private const string ClusterPackage = $"{Package}>=2022.10";

    private static readonly TimeSpan s_pollInterval = TimeSpan.FromSeconds(1);

    // A separately installed Python often shadows the system one, which has the distribution's packages.
    private static readonly string[] s_pythons = [PythonEnvironment.DefaultInterpreter, "/usr/bin/python3"];

    private PluginSite? _site;
    private MapResumeStore? _earlier;
    private string _python = PythonEnvironment.DefaultInterpreter;

    /// <inheritdoc/>
    public string Name => "dask";

    /// <inheritdoc/>
    public string Description =>
        "runs a Python script with a Dask cluster, or a task array on its workers; options: scheduler=ADDRESS, "
        + "each=TABLE or count=N, tries=N, and those of python";

    /// <inheritdoc/>
    public bool ProgramsTalk => true;

    /// <inheritdoc/>
    public void Begin(PluginSite site)
    {
        _site = site;
        _earlier = new MapResumeStore(site);
    }

    /// <inheritdoc/>
    public async ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        foreach (string python in s_pythons)
        {
            if (await PythonPackage.VersionAsync(_site, python, "distributed", cancellationToken) is { } version)
            {
                _python = python;
                return new PluginReport(true, $"distributed {version}", [$"uses {python}"]);
            }
        }

        return new PluginReport(
            false,
            "",
            [
                "python3 has no package 'distributed'; install it for Python 3.8 or later (Debian: apt-get install "
                + "python3-distributed)",
            ]);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity)
    {
        if (ElementTable.IsIn(activity))
        {
            return MapPlugin.CheckMap(activity, [SchedulerOption, .. PythonEnvironment.Options]);
        }

        IEnumerable<string> problems = PythonEnvironment.Check(activity, [SchedulerOption, .. MapPlugin.Options]);
        return
        [
            .. problems,
            .. MapResumeStore.Check(activity, isMap: false),
            .. activity.Arguments.Count == 0
                ? ["it names no script; give a script or a list of elements"] : Array.Empty<string>(),
        ];
    }

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        if (!context.HasNetwork && context.Spec.Options.ContainsKey(SchedulerOption))
        {
            return new PluginOutcome(
                ErrorCode.CannotStart,
                $"it has no network in its sandbox, and its {SchedulerOption} is outside it; remove the option "
                + $"{SchedulerOption} to start a cluster inside, or run it in a container");
        }

        return ElementTable.IsIn(context.Spec) && MapResumeStore.CheckInputs(context) is { IsDone: false } refusal
            ? refusal : await new PythonEnvironment(context, _python).RequireAsync(
                context.Spec.Options.ContainsKey(SchedulerOption) ? Package : ClusterPackage, cancellationToken);
    }

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) =>
        ElementTable.IsIn(activity) ? StreamFeatures.None : StreamFeatures.All;

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => !activity.Options.ContainsKey(SchedulerOption);

    /// <summary>One, because each core has a worker of its own.</summary>
    public int ThreadsPerProgram(ActivitySpec activity) => 1;

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        PythonEnvironment python = new(context, _python);
        if (context.Spec.Options.TryGetValue(SchedulerOption, out string? address))
        {
            return await WorkAsync(context, python, address, null, cancellationToken);
        }

        try
        {
            await using DaskCluster cluster = await DaskCluster.StartAsync(context, python, cancellationToken);
            return await WorkAsync(context, python, cluster.Address, cluster, cancellationToken);
        }
        catch (SwarmException failure)
        {
            return new PluginOutcome(failure.Code, failure.Message);
        }
    }

    private async ValueTask<PluginOutcome> WorkAsync(
        ActivityContext context,
        PythonEnvironment python,
        string address,
        DaskCluster? cluster,
        CancellationToken cancellationToken)
    {
        using ElementJournal? journal = ElementTable.IsIn(context.Spec)
            ? _earlier!.Open(context, ElementTable.Read(context.Spec, []).Count) : null;
        ProcessSpec run = journal is null
            ? context.WithStreams(python.Run(context.Arguments))
            : python.Drive("map", MapJob.Write(context, journal, Path.Combine(context.WorkingDirectory, JobFile)));
        run = run with
        {
            Environment = new Dictionary<string, string>(run.Environment) { [AddressVariable] = address },
            TimeLimit = context.Spec.TimeLimit,
        };
        run = cluster?.WithKey(run) ?? run;
        using DaskCounters counters = new(cluster is null && journal is null
            ? await DaskCounters.FindAsync(context.Processes, python, address, cancellationToken) : null);
        using CancellationTokenSource stop = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<ProcessResult> work = context.Processes.RunAsync(run, stop.Token).AsTask();
        Task<PluginOutcome>? failure = cluster?.WhenFailedAsync();
        while (!work.IsCompleted && failure is not { IsCompleted: true })
        {
            using CancellationTokenSource rest = CancellationTokenSource.CreateLinkedTokenSource(stop.Token);
            await Task.WhenAny(work, failure ?? (Task)work, Task.Delay(s_pollInterval, context.Time, rest.Token));
            await rest.CancelAsync();
            journal?.Read();
            if ((journal?.Progress ?? cluster?.ReadProgress() ?? await counters.ReadAsync(cancellationToken))
                is { } progress)
            {
                context.Progress.Report(progress);
            }
        }

        if (!work.IsCompleted)
        {
            await stop.CancelAsync();
            await ((Task)work).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            cancellationToken.ThrowIfCancellationRequested();
            return await failure!;
        }

        PluginOutcome outcome = ProcessOutcome.Describe(await work, context.Spec.TimeLimit);
        journal?.Read();
        return outcome.IsDone && journal is not null
            ? _earlier!.Close(context, journal.GetOutcome(context.Spec)) : outcome;
    }
}
