using Swarm.Model;
using Swarm.Plugins.Shell;

namespace Swarm.Plugins.Pegasus;

/// <summary>
/// Converts a Pegasus sub-workflow that a job has written to a sub-campaign file. The agent's own <c>swarm</c> command
/// does that in a process of its own, so the activity's limits apply.
/// </summary>
internal sealed class PegasusPlugin : IActivityPlugin
{
    /// <inheritdoc/>
    public string Name => PegasusConversion.Plugin;

    /// <inheritdoc/>
    public string Description => "imports a Pegasus sub-workflow that a job has written";

    // The self-contained command, or the assembly that dotnet runs.
    private static string[] Command => Path.GetFileName(Environment.ProcessPath) is "swarm" or "swarm-managed"
        ? [Environment.ProcessPath!]
        : [Environment.ProcessPath ?? "dotnet", "exec", Path.Combine(AppContext.BaseDirectory, "swarm.dll")];

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken) =>
        ValueTask.FromResult(File.Exists(Command[^1])
            ? new PluginReport(true, "built in", [])
            : new PluginReport(false, "", ["this agent was not started by the swarm command"]));

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity) =>
        activity.Options.Keys.ToArray() is [var only]
            && only.EndsWith(PegasusConversion.ContextOption, StringComparison.Ordinal)
            ? [] : ["only the importer of Pegasus workflows can write it; use 'swarm campaign run workflow.yml'"];

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        // An input of this name may be a link to stored content.
        string file = Path.Combine(context.WorkingDirectory, PegasusConversion.ContextFile);
        if (!context.IsAdopted)
        {
            Directory.CreateDirectory(Path.GetDirectoryName(file)!);
            File.Delete(file);
            await File.WriteAllTextAsync(file, context.Spec.Options.Values.Single(), cancellationToken);
        }

        ProcessResult result = await context.Processes.RunAsync(
            new ProcessSpec
            {
                FileName = Command[0],
                Arguments = [.. Command[1..], "campaign", PegasusConversion.Command],
                WorkingDirectory = context.WorkingDirectory,
                Environment = WithRuntime(context.Environment),
                TimeLimit = context.Spec.TimeLimit,
                OutputPath = context.OutputLogPath,
                ErrorPath = context.ErrorLogPath,
            },
            cancellationToken);
        return ProcessOutcome.Describe(result, context.Spec.TimeLimit);
    }

    // A launcher finds a runtime outside the default location only by this variable, which activities do not inherit.
    private static IReadOnlyDictionary<string, string> WithRuntime(IReadOnlyDictionary<string, string> environment) =>
        Environment.GetEnvironmentVariable("DOTNET_ROOT") is { } root
            ? new Dictionary<string, string>(environment, StringComparer.Ordinal) { ["DOTNET_ROOT"] = root }
            : environment;
}
