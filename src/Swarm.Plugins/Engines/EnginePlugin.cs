using System.Globalization;
using Swarm.Model;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Engines;

/// <summary>
/// Runs a workflow of another engine as one activity, with that engine's own program, in the activity's folder and on
/// its cores.
/// </summary>
internal sealed class EnginePlugin : IActivityPlugin
{
    private const int MilliCoresPerCore = 1000;

    private readonly Func<string, string, string[]> _command;
    private readonly string _package;
    private PluginSite? _site;

    private EnginePlugin(string name, string package, Func<string, string, string[]> command)
    {
        Name = name;
        _package = package;
        _command = command;
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public string Description => $"runs a {Name} workflow: its file, then {Name}'s own arguments";

    /// <summary>Snakemake: the file, then targets and options.</summary>
    internal static EnginePlugin Snakemake() => new(
        "snakemake", "snakemake", (file, cores) => ["snakemake", "--snakefile", file, "--cores", cores, "--nocolor"]);

    /// <summary>The reference runner of the Common Workflow Language: the file, then its inputs.</summary>
    internal static EnginePlugin CwlTool() => new(
        "cwltool", "cwltool", (file, _) => [.. CwlLauncher.Command(), "--outdir", ".", file]);

    /// <inheritdoc/>
    public void Begin(PluginSite site) => _site = site;

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(ToolProbe.Find(_site, Name) is not null
            ? new PluginReport(true, "", [])
            : new PluginReport(
                false, "", [$"there is no {Name} on PATH; install it (Debian: apt-get install {_package})"]));

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) =>
    [
        .. activity.Arguments.Count == 0 ? ["it names no workflow; give its file"] : Array.Empty<string>(),
        .. UnknownOptions.In(activity),
    ];

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) => StreamFeatures.All;

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => true;

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        int cores = Math.Max(1, context.Spec.Resources.MilliCores / MilliCoresPerCore);
        string[] command = _command(context.Arguments[0], cores.ToString(CultureInfo.InvariantCulture));
        ProcessResult result = await context.Processes.RunAsync(
            context.WithStreams(new ProcessSpec
            {
                FileName = command[0],
                Arguments = [.. command.Skip(1), .. context.Arguments.Skip(1)],
                WorkingDirectory = context.WorkingDirectory,
                Environment = context.Environment,
                TimeLimit = context.Spec.TimeLimit,
                OutputPath = context.OutputLogPath,
                ErrorPath = context.ErrorLogPath,
            }),
            cancellationToken);
        return ProcessOutcome.Describe(result, context.Spec.TimeLimit);
    }
}
