using Swarm.Model;

namespace Swarm.Plugins.Shell;

/// <summary>
/// Converts a process result to a <see cref="PluginOutcome"/>: a summary line, then the last lines of the output.
/// </summary>
internal static class ProcessOutcome
{
    private const int MaxLines = 5;
    private const int MaxTailLength = 1500;

    private static readonly Dictionary<int, string> s_signals = new()
    {
        [1] = "SIGHUP",
        [2] = "SIGINT",
        [3] = "SIGQUIT",
        [4] = "SIGILL",
        [6] = "SIGABRT",
        [7] = "SIGBUS",
        [8] = "SIGFPE",
        [9] = "SIGKILL",
        [11] = "SIGSEGV",
        [13] = "SIGPIPE",
        [15] = "SIGTERM",
        [24] = "SIGXCPU",
        [25] = "SIGXFSZ",
    };

    internal static PluginOutcome Describe(ProcessResult result, TimeSpan? limit) => result switch
    {
        { FailureMatch: { } match } => new PluginOutcome(ErrorCode.ExitCode, $"exit code 0, but {match}"),
        { End: ProcessEnd.Exited, ExitCode: 0 } => PluginOutcome.Done,
        { End: ProcessEnd.OutOfMemory } => Failed(
            ErrorCode.OutOfMemory,
            "exceeded its memory request and was killed; raise it with .Needs(memory: \"…\")",
            result),
        { End: ProcessEnd.Exited } => Failed(ErrorCode.ExitCode, $"exit code {result.ExitCode}", result),
        { End: ProcessEnd.Signaled } => Failed(ErrorCode.Signal, $"ended by {SignalName(result.ExitCode)}", result),
        { End: ProcessEnd.TimedOut } => Failed(
            ErrorCode.TimedOut, $"ran longer than its limit of {limit?.TotalSeconds} s", result),
        _ => new PluginOutcome(ErrorCode.CannotStart, result.ErrorTail),
    };

    /// <summary>A message on one line, for a table or a list.</summary>
    internal static string OneLine(string message) =>
        string.Join(" | ", message.Replace(":\n", ": ", StringComparison.Ordinal)
            .Split('\n', StringSplitOptions.TrimEntries));

    private static PluginOutcome Failed(ErrorCode code, string what, ProcessResult result)
    {
        bool isSilent = string.IsNullOrWhiteSpace(result.ErrorTail);
        string tail = LastLines(isSilent ? result.OutputTail : result.ErrorTail);
        return new PluginOutcome(
            code, tail.Length == 0 ? what : $"{what}; {(isSilent ? "stdout" : "stderr")} ends:\n{tail}");
    }

    private static string LastLines(string text)
    {
        string last = string.Join(
            '\n', text.Split('\n').Select(line => line.TrimEnd()).Where(line => line.Length > 0).TakeLast(MaxLines));
        string cut = last.Length > MaxTailLength ? "…" + last[^MaxTailLength..] : last;
        return string.Join(
            '\n', cut.Split('\n').Select(line => Printable.Of(line.Replace('\t', ' '), MaxTailLength + 1)));
    }

    private static string SignalName(int signal) =>
        s_signals.TryGetValue(signal, out string? name) ? $"signal {signal} ({name})" : $"signal {signal}";
}
