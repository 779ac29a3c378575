using Swarm.Model;
using Swarm.Plugins.Function;

namespace Swarm.Plugins.Python;

/// <summary>Runs a Python script or function, in the environment that the activity names.</summary>
internal sealed class PythonPlugin : IActivityPlugin
{
    private PluginSite? _site;

    /// <inheritdoc/>
    public string Name => "python";

    /// <inheritdoc/>
    public string Description =>
        "runs a Python script; options: venv=PATH, conda=NAME, module=NAME,…, python=PROGRAM, requires=numpy>=1.20,…";

    /// <inheritdoc/>
    public void Begin(PluginSite site) => _site = site;

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        // The symlink's target usually names the version: python3 points to python3.11.
        string? program = ToolProbe.Find(_site, "python3");
        return ValueTask.FromResult(program is not null
            ? new PluginReport(true, Path.GetFileName(File.ResolveLinkTarget(program, true)?.FullName ?? program), [])
            : new PluginReport(
                false, "", ["there is no python3 on PATH; install it (Debian: apt-get install python3)"]));
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) =>
    [
        .. activity.Arguments.Count == 0
            ? ["it names no script; give a script and its arguments"] : Array.Empty<string>(),
        .. PythonEnvironment.Check(activity),
    ];

    /// <inheritdoc/>
    public ValueTask<PluginOutcome> PrepareAsync(ActivityContext context, CancellationToken cancellationToken) =>
        new PythonEnvironment(context).RequireAsync(null, cancellationToken);

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) => StreamFeatures.All;

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => true;

    /// <inheritdoc/>
    public ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        PythonEnvironment python = new(context);
        ProcessSpec run = FunctionCalls.IsPython(context.Spec.Arguments)
            ? WithCodeVersion(python.Run(FunctionCalls.PythonHost), context.Inputs) : python.Run(context.Arguments);
        return FunctionPlugin.RunAsync(
            context, context.WithStreams(run with { TimeLimit = context.Spec.TimeLimit }), cancellationToken);
    }

    // The variable selects the warm host, and a campaign that continues after an edit has other files of these names.
    private static ProcessSpec WithCodeVersion(ProcessSpec call, IReadOnlyList<StagedInput> inputs)
    {
        string[] code = call.Environment.GetValueOrDefault(FunctionCalls.CodeVariable, "").Split('\n');
        IEnumerable<string> versions =
            from input in inputs
            where $"{input.Ref}" is var name && (name.EndsWith(".py", StringComparison.Ordinal) || code.Contains(name))
            select $"{input.Digest}";
        return call with
        {
            Environment = new Dictionary<string, string>(call.Environment, StringComparer.Ordinal)
            {
                [FunctionCalls.CodeVariable] = string.Join('\n', code.Concat(versions)),
            },
        };
    }
}
