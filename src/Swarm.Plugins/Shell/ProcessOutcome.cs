using System.Text.RegularExpressions;
using Swarm.Model;

namespace Swarm.Plugins.Shell;

/// <summary>
/// Converts a process result to a <see cref="PluginOutcome"/>: a summary line, then the last lines of the output.
/// </summary>
internal static partial class ProcessOutcome
{
    private const int MaxLines = 5;
    private const int MaxTailLength = 1500;
    private const string FunctionHostFrame = "   at Swarm.Sdk.Functions.Hosting.";

    // How a shell reports a program that SIGPIPE ended.
    private const int BrokenPipe = 141;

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

    /// <summary>Describes how a program ended.</summary>
    /// <param name="result">Its result.</param>
    /// <param name="limit">Its time limit.</param>
    /// <param name="script">The script that it ran, if it is a shell.</param>
    internal static PluginOutcome Describe(ProcessResult result, TimeSpan? limit, BashScript? script = null)
    {
        (string errorTail, int line) = BashScript.TakeNote(result.ErrorTail);
        string place = script?.Locate(line, result) ?? (line > 0 ? $"line {line}" : "");
        return DescribeException(result)
            ?? Describe(result with { ErrorTail = WithoutFrames(errorTail) }, limit, place);
    }

    /// <summary>A success, with the warning that a function host may have written last.</summary>
    internal static PluginOutcome DescribeSuccess(string errorTail) =>
        errorTail.Split(FunctionCalls.Warned) is [_, .., var warning]
            ? PluginOutcome.Done with { Warning = warning.Split('\n')[0] } : PluginOutcome.Done;

    /// <summary>The failure of a program that exited with 0, for a reason that may have a second line.</summary>
    internal static PluginOutcome DescribeMatch(string match) => new(ErrorCode.ExitCode, $"exit code 0, but {match}")
    {
        Facts = new StatusFacts
        {
            Cause = StatusCause.FailurePattern,
            ExitCode = 0,
            Output = match.Split('\n', 2) is [_, var line] ? line : "",
        },
    };

    /// <summary>A message on one line, for a table or a list.</summary>
    internal static string OneLine(string message) =>
        string.Join(" | ", message.Replace(":\n", ": ", StringComparison.Ordinal)
            .Split('\n', StringSplitOptions.TrimEntries));

    // .NET prints the cause of a crash, such as a stack overflow, before the frames. It puts a line
    // above those of a recursion, and the first of them stays.
    private static string WithoutFrames(string error) => !error.Contains(FunctionHostFrame, StringComparison.Ordinal)
        ? error
        : string.Join('\n', error.Replace("--\n   at ", "--\nat ", StringComparison.Ordinal).Split('\n')
            .Where(line => !line.StartsWith("   at ", StringComparison.Ordinal) && line is not ['-', '-', '-', ..]));

    // A function's exception says more than its exit code.
    private static PluginOutcome? DescribeException(ProcessResult result)
    {
        int start = result.ErrorTail.LastIndexOf(FunctionCalls.Threw, StringComparison.Ordinal);
        if (start < 0 || result is not { End: ProcessEnd.Exited, ExitCode: not 0 })
        {
            return null;
        }

        // The function host writes "TYPE in FILE:LINE: MESSAGE", or leaves out the place.
        string exception = Printable.Of(
            result.ErrorTail[(start + FunctionCalls.Threw.Length)..].Split('\n')[0], MaxTailLength);
        GroupCollection thrown = Thrown().Match(exception).Groups;
        StatusFacts facts = new()
        {
            Exception = thrown["type"].Value,
            Location = thrown["place"].Value,
            Output = exception,
        };

        // The exception's properties are for the awaiting program, so the message leaves them out.
        string before = result.ErrorTail[..start].TrimEnd();
        int last = before.LastIndexOf('\n') + 1;
        int end = before.AsSpan(last).StartsWith(FunctionCalls.ThrewWith) ? last : before.Length;
        PluginOutcome failed = Failed(ErrorCode.ExitCode, exception, facts, result with { ErrorTail = before[..end] });
        return failed with { Facts = failed.Facts.WithOutput(Printable.Of(before[end..], MaxTailLength)) };
    }

    private static PluginOutcome Describe(ProcessResult result, TimeSpan? limit, string place)
    {
        string where = place.Length > 0 ? $" in {place}" : "";
        return result switch
        {
            { FailureMatch: { } match } => DescribeMatch(match),
            { End: ProcessEnd.Exited, ExitCode: 0 } => DescribeSuccess(result.ErrorTail),
            { End: ProcessEnd.OutOfMemory } => Failed(
                ErrorCode.OutOfMemory,
                "ran out of memory and was killed; request more with .Needs(memory: \"…\")",
                StatusFacts.None,
                result),
            { End: ProcessEnd.Exited, ExitCode: var code } => Failed(
                ErrorCode.ExitCode,
                $"exit code {code}{where}"
                + (code == BrokenPipe ? ": a program wrote to a pipe whose reader had exited (SIGPIPE)" : ""),
                new StatusFacts { ExitCode = code, Location = place },
                result),
            { End: ProcessEnd.Signaled, ExitCode: var signal } => Failed(
                ErrorCode.Signal,
                $"ended by {SignalName(signal)}{where}",
                new StatusFacts { Signal = signal, Location = place },
                result),
            { End: ProcessEnd.TimedOut } => Failed(
                ErrorCode.TimedOut, $"ran longer than its limit of {limit?.TotalSeconds} s", StatusFacts.None, result),
            _ => new PluginOutcome(ErrorCode.CannotStart, result.ErrorTail)
            {
                Facts = StatusFacts.Of(result.Cause).WithOutput(result.Cause == default ? result.ErrorTail : ""),
            },
        };
    }

    private static PluginOutcome Failed(ErrorCode code, string what, StatusFacts facts, ProcessResult result)
    {
        bool isSilent = string.IsNullOrWhiteSpace(result.ErrorTail);
        string tail = LastLines(isSilent ? result.OutputTail : result.ErrorTail);
        string message = tail.Length == 0 ? what : $"{what}; {(isSilent ? "stdout" : "stderr")} ends:\n{tail}";
        return new PluginOutcome(code, message) { Facts = facts.WithOutput(tail) };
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

    [GeneratedRegex(@"\A(?<type>[^\s:]+)(?: in (?<place>.+?:[0-9]+))?: ")]
    private static partial Regex Thrown();
}
