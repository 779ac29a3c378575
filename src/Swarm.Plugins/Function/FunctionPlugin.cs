using Swarm.Model;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Function;

/// <summary>
/// Calls a static C# method of a published program in a separate process. The program is an input, so its files are
/// staged and verified like any other.
/// </summary>
internal sealed class FunctionPlugin : IActivityPlugin
{
    /// <summary>The variable that names the method to <see cref="StartupHook"/>.</summary>
    internal const string MethodVariable = "SWARM_FUNCTION";

    private const int FixedArguments = 2;

    private PluginSite? _site;

    /// <inheritdoc/>
    public string Name => "function";

    /// <inheritdoc/>
    public string Description => "calls a C# method: PROGRAM.dll, Namespace.Type.Method, and its arguments";

    /// <inheritdoc/>
    public void Begin(PluginSite site) => _site = site;

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(ToolProbe.Find(_site, "dotnet") is not null
            ? new PluginReport(true, "built in", [])
            : new PluginReport(false, "", ["there is no dotnet on PATH; install the .NET runtime"]));

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) =>
    [
        .. activity.Arguments.Count < FixedArguments || !activity.Arguments[1].Contains('.')
            ? ["it must name a program and a method, such as tool/tool.dll and Tool.Scores.Of"] : Array.Empty<string>(),
        .. UnknownOptions.In(activity),
    ];

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) => StreamFeatures.All;

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => true;

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        // The agent's installation folder is not visible in a sandbox or container.
        const string HookAssembly = "Swarm.Plugins.dll";
        string hook = Path.Combine(context.Folder, HookAssembly);
        if (!context.HasKept(hook))
        {
            File.Copy(Path.Combine(AppContext.BaseDirectory, HookAssembly), hook, overwrite: true);
        }

        Dictionary<string, string> environment = new(context.Environment, StringComparer.Ordinal)
        {
            ["DOTNET_STARTUP_HOOKS"] = hook,
            [MethodVariable] = context.Arguments[1],
        };
        ProcessResult result = await context.Processes.RunAsync(
            context.WithStreams(new ProcessSpec
            {
                FileName = "dotnet",
                Arguments = ["exec", context.Arguments[0], .. context.Arguments.Skip(FixedArguments)],
                WorkingDirectory = context.WorkingDirectory,
                Environment = environment,
                TimeLimit = context.Spec.TimeLimit,
                OutputPath = context.OutputLogPath,
                ErrorPath = context.ErrorLogPath,
            }),
            cancellationToken);
        return ProcessOutcome.Describe(result, context.Spec.TimeLimit);
    }
}
