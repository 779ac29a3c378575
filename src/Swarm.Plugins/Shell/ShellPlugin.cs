using Swarm.Model;

namespace Swarm.Plugins.Shell;

/// <summary>
/// Runs a program with its arguments unchanged. Only the option <c>shell</c> makes a shell interpret a command line.
/// Exit code 0 is success.
/// </summary>
internal sealed class ShellPlugin : IActivityPlugin
{
    private const string ShellOption = "shell";

    private static readonly string[] s_shells = ["/bin/sh", "/bin/bash"];

    /// <inheritdoc/>
    public string Name => "shell";

    /// <inheritdoc/>
    public string Description =>
        "runs a program with its arguments, or a shell command line with the option shell=/bin/bash";

    /// <inheritdoc/>
    public ValueTask<PluginReport> ReportAsync(CancellationToken cancellationToken)
    {
        string shells = string.Join(", ", s_shells.Where(File.Exists));
        string finding = shells.Length > 0 ? $"shells: {shells}" : "there is no shell here; programs run without one";
        return ValueTask.FromResult(new PluginReport(true, Environment.OSVersion.VersionString, [finding]));
    }

    /// <inheritdoc/>
    public IReadOnlyList<string> Check(ActivitySpec activity)
    {
        List<string> problems = [];
        if (activity.Arguments.Count == 0 || activity.Arguments[0].Length == 0)
        {
            problems.Add("it names no program; give a program and its arguments");
        }

        if (activity.Options.TryGetValue(ShellOption, out string? shell))
        {
            if (!shell.StartsWith('/'))
            {
                problems.Add($"the option shell is '{Printable.Of(shell)}'; write a path such as /bin/bash");
            }

            if (activity.Arguments.Count > 1)
            {
                problems.Add("the option shell takes exactly one argument, the whole command line");
            }
        }

        problems.AddRange(UnknownOptions.In(activity, ShellOption));
        return problems;
    }

    /// <inheritdoc/>
    public StreamFeatures StreamsOf(ActivitySpec activity) => StreamFeatures.All;

    /// <inheritdoc/>
    public bool SharesInputs(ActivitySpec activity) => true;

    /// <inheritdoc/>
    public async ValueTask<PluginOutcome> ExecuteAsync(ActivityContext context, CancellationToken cancellationToken)
    {
        BashScript? script = context.Spec.Options.TryGetValue(ShellOption, out string? shell)
            ? new BashScript(shell, context.Spec.Arguments[0]) : null;
        ProcessResult result = await context.Processes.RunAsync(
            context.WithStreams(new ProcessSpec
            {
                FileName = shell ?? context.Arguments[0],
                Arguments = script is not null ? ["-c", script.Text] : [.. context.Arguments.Skip(1)],
                WorkingDirectory = context.WorkingDirectory,
                Environment = context.Environment,
                TimeLimit = context.Spec.TimeLimit,
                OutputPath = context.OutputLogPath,
                ErrorPath = context.ErrorLogPath,
            }),
            cancellationToken);
        return ProcessOutcome.Describe(result, context.Spec.TimeLimit, script);
    }
}
