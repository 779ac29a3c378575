using System.Globalization;
using Swarm.Model;
using Swarm.Plugins.Map;
using Swarm.Plugins.Python;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Parsl;

/// <summary>
/// Runs a Python script with a Parsl configuration for the activity's cores, or the elements of a map on Parsl's
/// workers. The interchange and the workers are children of the script and end with it: see swarm_parsl.py.
/// </summary>
internal sealed class ParslPlugin : IActivityPlugin
{
    // The first release that takes the command of its interchange as a list.
    private const string Package = "parsl>=2024.8.5";
    private const string WorkerProgram = "process_worker_pool.py";
    private const string WorkersVariable = "SWARM_PARSL_WORKERS";
    private const string Launcher =
        "import sys; sys.path.insert(0, sys.argv.pop(1)); import swarm_parsl; swarm_parsl.main()";

    private static readonly TimeSpan s_progressInterval = TimeSpan.FromSeconds(1);

    private PluginSite? _site;
    private MapResumeStore? _earlier;

    /// <inheritdoc/>
    public string Name => "parsl";

    /// <inheritdoc/>
    public string Description =>
        "runs a Python script with Parsl workers, or a task array on them; options: each=TABLE or count=N, tries=N, "
        + "and those of python";

    /// <inheritdoc/>
    public void Begin(PluginSite site)
    {
        _site = site;
        _earlier = new MapResumeStore(site);
    }

    /// <summary>Starts no Python unless Parsl's programs are on PATH, so other agents start without delay.</summary>
    public async ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        if (FindPython() is not { } python)
        {
            return new PluginReport(
                false,
                "",
                [$"Parsl's {WorkerProgram} is not on PATH; run 'pip install parsl', or add its bin folder to PATH"]);
        }

        return await PythonPackage.VersionAsync(_site, python, "parsl", cancellationToken) is { } version
            ? new PluginReport(true, $"parsl {version}", [$"uses {python}"])
            : new PluginReport(
                false, "", [$"{python} has no package 'parsl'; run 'pip install parsl' with Python 3.8 or later"]);
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) =>
    [
        .. ElementTable.IsIn(activity)
            ? MapPlugin.CheckMap(activity, PythonEnvironment.Options)
            : PythonEnvironment.Check(activity, MapPlugin.Options).Concat(MapResumeStore.Check(activity, isMap: false)),
        .. activity.Arguments.Count == 0 ? ["it names no script or command; give one"] : Array.Empty<string>(),
    ];

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken) =>
        ElementTable.IsIn(context.Spec) && MapResumeStore.CheckInputs(context) is { IsDone: false } refusal
            ? refusal : await PythonOf(context).RequireAsync(Package, cancellationToken);

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) =>
        ElementTable.IsIn(activity) ? StreamFeatures.None : StreamFeatures.All;

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => true;

    /// <summary>One, because each core has a worker of its own.</summary>
    public int ThreadsPerProgram(ActivitySpec activity) => 1;

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        using ElementJournal? journal = ElementTable.IsIn(context.Spec)
            ? _earlier!.Open(context, ElementTable.Read(context.Spec, []).Count) : null;
        using ParslFolder folder = new(context);
        Task<ProcessResult> work =
            context.Processes.RunAsync(ProcessOf(context, folder, journal), cancellationToken).AsTask();
        while (!work.IsCompleted)
        {
            await ((Task)work.WaitAsync(s_progressInterval, context.Time, CancellationToken.None))
                .ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            journal?.Read();
            if ((journal?.Progress ?? folder.ReadProgress()) is { } progress)
            {
                context.Progress.Report(progress);
            }
        }

        PluginOutcome outcome = ProcessOutcome.Describe(await work, context.Spec.TimeLimit);
        if (!outcome.IsDone)
        {
            // Parsl's logs stay in the workspace.
            return outcome;
        }

        folder.Delete();
        journal?.Read();
        return journal is null ? outcome : _earlier!.Close(context, journal.GetOutcome(context.Spec));
    }

    private ProcessSpec ProcessOf(ActivityContext context, ParslFolder folder, ElementJournal? journal)
    {
        string[] work = journal is null ? ["script", .. context.Arguments]
            : ["map", MapJob.Write(context, journal, Path.Combine(folder.FullName, "map.json"))];
        ProcessSpec process = PythonOf(context).Run(["-c", Launcher, folder.FullName, .. work]);
        int workers = Math.Max(1, (int)context.Spec.Resources.Cores);
        process = process with
        {
            Environment = new Dictionary<string, string>(process.Environment)
            {
                [WorkersVariable] = workers.ToString(CultureInfo.InvariantCulture),

                // Parsl sets process titles, which would overwrite the variables by which a restarted agent finds them.
                ["SPT_NOENV"] = "1",
            },
            TimeLimit = context.Spec.TimeLimit,
        };
        return journal is null ? context.WithStreams(process) : process;
    }

    // An image has its own Python.
    private PythonEnvironment PythonOf(ActivityContext context) => new(
        context,
        (context.Spec.Options.ContainsKey(CommonOptions.Container) ? null : FindPython())
            ?? PythonEnvironment.DefaultInterpreter);

    // Virtual and conda environments have their Python beside Parsl's programs; 'pip install --user' does not.
    private string? FindPython() => ToolProbe.Find(_site, WorkerProgram) is not { } program ? null
        : Path.Combine(Path.GetDirectoryName(program)!, PythonEnvironment.DefaultInterpreter) is var beside
            && File.Exists(beside) ? beside
        : PythonEnvironment.DefaultInterpreter;
}
