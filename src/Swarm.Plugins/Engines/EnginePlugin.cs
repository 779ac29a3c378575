using System.Text.RegularExpressions;
using Swarm.Model;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Engines;

/// <summary>
/// Runs a workflow of another engine as one activity, with that engine's own program, in the activity's folder and on
/// its cores.
/// </summary>
internal sealed partial class EnginePlugin : IActivityPlugin
{
    private readonly Func<ActivityContext, string[]> _command;
    private PluginSite? _site;

    private EnginePlugin(string name, string arguments, Func<ActivityContext, string[]> command)
    {
        Name = name;
        Description = $"runs a {name} workflow: its file, then {arguments}";
        _command = command;
    }

    /// <inheritdoc/>
    public string Name { get; }

    /// <inheritdoc/>
    public string Description { get; }

    /// <summary>Snakemake: the file, then targets and options.</summary>
    internal static EnginePlugin Snakemake() => new("snakemake", "snakemake's own arguments", SnakemakeCommand.Of);

    /// <summary>The reference runner of the Common Workflow Language: the file, then its inputs.</summary>
    internal static EnginePlugin CwlTool() => new(
        "cwltool",
        "its inputs; cwltool's own options go into the variable CWLTOOL_OPTIONS",
        context => [.. CwlLauncher.Command(context.Spec), "--outdir", ".", .. context.Arguments]);

    /// <inheritdoc/>
    public void Begin(PluginSite site) => _site = site;

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(ToolProbe.Find(_site, Name) is not null
            ? new PluginReport(true, "", [])
            : new PluginReport(
                false, "", [$"there is no {Name} on PATH; install it (Debian: apt-get install {Name})"]));

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) =>
    [
        .. new[] { ProblemOf(activity) }.OfType<string>(),
        .. UnknownOptions.In(activity, EngineProjects.IsProject(activity) ? [EngineProjects.Option] : []),
    ];

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) => StreamFeatures.All;

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => true;

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        string[] command = _command(context);
        ProcessResult result = await context.Processes.RunAsync(
            context.WithStreams(new ProcessSpec
            {
                FileName = command[0],
                Arguments = command[1..],
                WorkingDirectory = context.WorkingDirectory,
                Environment = context.Environment,
                TimeLimit = context.Spec.TimeLimit,
                OutputPath = context.OutputLogPath,
                ErrorPath = context.ErrorLogPath,
            }),
            cancellationToken);
        string errors = Name == EngineProjects.Snakemake
            ? SnakemakeCommand.CauseIn(result.ErrorTail) : Colours().Replace(result.ErrorTail, "");
        return ProcessOutcome.Describe(result with { ErrorTail = errors }, context.Spec.TimeLimit);
    }

    // cwltool colours its log also when that is no terminal.
    [GeneratedRegex(@"\e\[[0-9;]*m")]
    private static partial Regex Colours();

    private static string? ProblemOf(ActivitySpec activity) => (EngineProjects.IsProject(activity), activity) switch
    {
        (true, { Checkpoint: not null }) =>
            "a project cannot continue from a checkpoint; remove Checkpoint",
        (true, { OutputDirectory: not null }) => "a project leaves its results in its own folder; remove LeavesIn",
        (true, { Plugin: EngineProjects.Snakemake }) => null,
        (_, { Arguments.Count: 0 }) => "it names no workflow; give its file",
        _ => null,
    };
}
