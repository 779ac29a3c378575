using Swarm.Model;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Function;

/// <summary>
/// Calls C# code in a separate process: a function of the campaign file, or a static method of a published program.
/// The code is an input, so its files are staged and verified like any other.
/// </summary>
internal sealed class FunctionPlugin : IActivityPlugin
{
    /// <summary>The variable that names a published program's method to <see cref="StartupHook"/>.</summary>
    internal const string MethodVariable = "SWARM_FUNCTION";

    private const int FixedArguments = 2;
    private const string Dotnet = "dotnet";

    private PluginSite? _site;

    /// <inheritdoc/>
    public string Name => FunctionCalls.Plugin;

    /// <inheritdoc/>
    public string Description => "calls a C# function of the campaign file, or a static method of a published program";

    private bool HasDotnet => ToolProbe.Find(_site, Dotnet) is not null;

    /// <inheritdoc/>
    public void Begin(PluginSite site) => _site = site;

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(BundledRuntime.Command is not null || HasDotnet
            ? new PluginReport(true, "built in", [])
            : new PluginReport(false, "", [BundledRuntime.Missing]));

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) =>
        activity.Options.Keys.Any(option => option is "each" or "count")
        ? ["a function has no elements; in place of .ForEach, write campaign.Step(NAME).Map(items, function)"]
        :
        [
            .. IsOfCampaign(activity) || (activity.Arguments is [_, var method, ..] && method.Contains('.'))
                ? Array.Empty<string>()
                : ["it must name a program and a method, such as tool/tool.dll and Tool.Scores.Of"],
            .. UnknownOptions.In(activity),
        ];

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) => StreamFeatures.All;

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => true;

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        ProcessSpec call = context.WithStreams(new ProcessSpec
        {
            FileName = FunctionCalls.Program,
            Arguments = [.. context.Arguments.Skip(1)],
            WorkingDirectory = context.WorkingDirectory,
            Environment = context.Environment,
            TimeLimit = context.Spec.TimeLimit,
            OutputPath = context.OutputLogPath,
            ErrorPath = context.ErrorLogPath,
        });
        call = IsOfCampaign(context.Spec) ? call : OfPublished(call, context);
        return await RunAsync(context, call, cancellationToken);
    }

    /// <summary>Runs the process of a call in any language.</summary>
    internal static async ValueTask<PluginOutcome> RunAsync(
        ActivityContext context, ProcessSpec call, CancellationToken cancellationToken)
    {
        ProcessResult result = await context.Processes.RunAsync(call, cancellationToken);
        PluginOutcome outcome = ProcessOutcome.Describe(result, context.Spec.TimeLimit);

        // This spares a client a request for the log of each silent call.
        return FunctionCalls.IsCall(context.Spec)
            && (result.OutputTail.Length > 0 || (outcome.IsDone && result.ErrorTail.Length > 0))
            ? outcome with { Facts = outcome.Facts with { HasPrinted = true } } : outcome;
    }

    private static bool IsOfCampaign(ActivitySpec activity) =>
        FunctionCalls.IsCall(activity) || ProgramActivity.Is(activity);

    // A program runs on the .NET that it asks for. A class library asks for none, and a host may have none.
    private ProcessSpec OfPublished(ProcessSpec call, ActivityContext context)
    {
        string[] words = [context.Arguments[0], .. context.Arguments.Skip(FixedArguments)];
        Dictionary<string, string> environment =
            new(context.Environment, StringComparer.Ordinal) { [MethodVariable] = context.Arguments[1] };
        string program = Path.Combine(context.WorkingDirectory, words[0]);
        bool isLibrary = File.Exists(program) && !File.Exists(Path.ChangeExtension(program, ".runtimeconfig.json"));
        if (isLibrary || !HasDotnet)
        {
            return call with { Arguments = words, Environment = environment };
        }

        // The installation's folder may be missing on a worker.
        const string HookAssembly = "Swarm.Plugins.dll";
        string hook = environment["DOTNET_STARTUP_HOOKS"] = Path.Combine(context.Folder, HookAssembly);
        if (!context.HasKept(hook))
        {
            File.Copy(Path.Combine(AppContext.BaseDirectory, HookAssembly), hook, overwrite: true);
        }

        // The hook needs Swarm's version of .NET, also in a program that was published for an older one.
        string[] arguments = ["exec", "--roll-forward", "LatestMajor", .. words];
        return call with { FileName = Dotnet, Arguments = arguments, Environment = environment };
    }
}
