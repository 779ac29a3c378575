using System.Text.RegularExpressions;

namespace Swarm.Analysis.Findings;

/// <summary>
/// Explains one failure. The error code decides; the text only refines the codes that cover several causes.
/// </summary>
internal static partial class FailureClassifier
{
    private const string WorkspaceNote = "\nworkspace kept on ";
    private const int SignalBase = 128;

    /// <param name="message">The agent's message: a summary line, then the last lines of the program's output.</param>
    /// <param name="isNearMemoryLimit">Whether its peak memory was close to its request.</param>
    internal static Diagnosis Of(ErrorCode code, string message, bool isNearMemoryLimit = false)
    {
        ReadOnlySpan<char> text = WithoutWorkspace(message);
        int newline = text.IndexOf('\n');
        ReadOnlySpan<char> head = newline < 0 ? text : text[..newline];
        head = head.EndsWith(" ends:") && head.LastIndexOf(';') is > 0 and int cut ? head[..cut] : head;
        if (code is ErrorCode.ExitCode or ErrorCode.Signal)
        {
            return OfProgram(code, head, text, newline < 0 ? [] : text[(newline + 1)..], isNearMemoryLimit);
        }

        Diagnosis? signal = code is ErrorCode.CannotStart or ErrorCode.DiskFull or ErrorCode.NotAllowed
            or ErrorCode.PeerRefused ? OutputSignals.Find(text) : null;
        FailureRule rule = code switch
        {
            ErrorCode.CannotStart => signal?.Rule is { } known && known != FailureRule.FileNotFound
                ? known : FailureRule.CannotStart,
            ErrorCode.OutOfMemory => FailureRule.OutOfMemory,
            ErrorCode.TimedOut => FailureRule.TimedOut,
            ErrorCode.DiskFull => FailureRule.DiskFull,
            ErrorCode.WaitExpired => FailureRule.WaitExpired,
            ErrorCode.OutputMissing => FailureRule.MissingOutput,
            ErrorCode.CampaignInvalid => FailureRule.NotGenerated,
            ErrorCode.OutputRejected => FailureRule.RejectedOutput,
            ErrorCode.InputMissing => FailureRule.MissingInput,
            ErrorCode.BadReference when head.Contains("' has changed since", StringComparison.Ordinal) =>
                FailureRule.ChangedInput,
            ErrorCode.BadReference => head.Contains("' did not produce '", StringComparison.Ordinal)
                || head.Contains("' does not exist", StringComparison.Ordinal)
                || head.StartsWith("the input is not available")
                    ? FailureRule.MissingInput : FailureRule.BadReference,
            ErrorCode.ChecksumMismatch => FailureRule.Checksum,
            ErrorCode.TransferFailed => FailureRule.Transfer,
            ErrorCode.PeerUnreachable => FailureRule.Network,
            ErrorCode.PeerRefused => signal?.Rule == FailureRule.Tls ? FailureRule.Tls : FailureRule.Credentials,
            ErrorCode.NotAllowed =>
                signal?.Rule == FailureRule.Credentials ? FailureRule.Credentials : FailureRule.NotAllowed,
            ErrorCode.PluginRefused when head.StartsWith(WorkerNames.Outlasted)
                || head.StartsWith(WorkerNames.StepOutlasted) => FailureRule.Outlasted,
            ErrorCode.PluginRefused =>
                head.StartsWith("cannot load the module") ? FailureRule.MissingModule : FailureRule.PluginRefused,
            ErrorCode.PluginFailed => FailureRule.PluginFailed,
            ErrorCode.JobLost when head.StartsWith("worker ") => FailureRule.WorkerLost,
            ErrorCode.JobLost or ErrorCode.Canceled => FailureRule.JobLost,
            ErrorCode.Quarantined => FailureRule.CrashesAgents,
            _ => FailureRule.Infrastructure,
        };
        return new Diagnosis(rule, signal?.Rule == rule ? signal.Evidence : head.ToString());
    }

    /// <summary>A message without its last line, if that names the kept workspace.</summary>
    internal static ReadOnlySpan<char> WithoutWorkspace(ReadOnlySpan<char> message) =>
        message.LastIndexOf(WorkspaceNote) is >= 0 and int last
        && message[(last + 1)..].IndexOf('\n') == message[(last + 1)..].IndexOf("\nhint: ")
            ? message[..last] : message;

    /// <summary>The words of a message that name a script's line, such as "in line 2 (sort)"; else empty.</summary>
    internal static string PlaceOf(string message) => Place().Match(message).Groups[1].Value;

    /// <summary>Looks for the cause in more output than the message has, if the message showed none.</summary>
    internal static Diagnosis Refine(Diagnosis diagnosis, string logTail)
    {
        if (diagnosis.Rule != FailureRule.ExitCode || !OutputSignals.ErrorLine(diagnosis.Evidence).IsEmpty)
        {
            return diagnosis;
        }

        return OutputSignals.Find(logTail) is { } signal ? signal with { Status = diagnosis.Status }
            : OutputSignals.ErrorLine(logTail) is { IsEmpty: false } line
                ? diagnosis with { Evidence = line.ToString() }
            : diagnosis;
    }

    private static Diagnosis OfProgram(
        ErrorCode code, ReadOnlySpan<char> head, ReadOnlySpan<char> text, ReadOnlySpan<char> tail, bool isNearLimit)
    {
        if (head.StartsWith("exit code 0, but "))
        {
            ReadOnlySpan<char> matched = tail.IndexOf('\n') is >= 0 and int end ? tail[..end] : tail;
            return new Diagnosis(FailureRule.FailurePattern, $"{head} {matched}".TrimEnd());
        }

        // Only the summary line of a C# function has the exception's place.
        if (Thrown().IsMatch(head))
        {
            return new Diagnosis(OutputSignals.Find(head)?.Rule ?? FailureRule.Exception, head.ToString());
        }

        (string status, int exit) = StatusOf(head);
        FailureRule? byStatus = exit switch
        {
            SignalBase + 9 => isNearLimit ? FailureRule.OutOfMemory : FailureRule.Killed,
            SignalBase + 4 => FailureRule.WrongArchitecture,
            SignalBase + 6 or SignalBase + 7 or SignalBase + 8 or SignalBase + 11 => FailureRule.Crashed,
            SignalBase + 1 or SignalBase + 2 or SignalBase + 15 => FailureRule.Terminated,
            SignalBase + 13 => FailureRule.BrokenPipe,
            127 => FailureRule.CommandNotFound,
            126 => FailureRule.NotExecutable,
            75 => FailureRule.Temporary,
            64 => FailureRule.Usage,
            _ => code == ErrorCode.Signal ? FailureRule.Terminated : null,
        };

        // A shell words a missing or non-executable program like any other file that it cannot open.
        if (OutputSignals.Find(text) is { } signal
            && (exit != SignalBase + 9 || signal.Rule == FailureRule.OutOfMemory))
        {
            bool isVague = signal.Rule == FailureRule.FileNotFound || signal.Rule == FailureRule.Permission;
            return new Diagnosis(isVague ? byStatus ?? signal.Rule : signal.Rule, signal.Evidence, status);
        }

        ReadOnlySpan<char> line = OutputSignals.ErrorLine(tail);
        FailureRule rule = byStatus
            ?? (OutputSignals.HasStackTrace(tail) ? FailureRule.Exception
                : exit == 2 && tail.Contains("usage:", StringComparison.OrdinalIgnoreCase) ? FailureRule.Usage
                : FailureRule.ExitCode);

        // The last line before a signal is rarely related to it.
        line = line.IsEmpty && (byStatus is null || exit <= SignalBase) ? tail[(tail.LastIndexOf('\n') + 1)..] : line;
        return new Diagnosis(rule, (line.IsEmpty ? head : line).ToString(), status);
    }

    // A signal is returned as a shell reports it.
    private static (string Status, int Exit) StatusOf(ReadOnlySpan<char> head)
    {
        foreach (ValueMatch match in Status().EnumerateMatches(head))
        {
            ReadOnlySpan<char> status = head.Slice(match.Index, match.Length);
            int number = int.Parse(status[(status.LastIndexOf(' ') + 1)..], provider: null);
            return (status.ToString(), status[0] == 's' ? SignalBase + number : number);
        }

        return ("", -1);
    }

    [GeneratedRegex(@"\A[^\s:]+ in [^:]+:[0-9]+: ")]
    private static partial Regex Thrown();

    [GeneratedRegex("(?:exit code|signal) [0-9]{1,3}")]
    private static partial Regex Status();

    [GeneratedRegex(@"^(?:exit code [0-9]+|ended by [^;\n]*?) (in line [0-9]+(?: \([^)\n]*\))?)")]
    private static partial Regex Place();
}
