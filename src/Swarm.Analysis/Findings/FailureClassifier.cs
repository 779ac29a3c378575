namespace Swarm.Analysis.Findings;

/// <summary>
/// Explains one failure. The error code decides; its facts, with the output of its program, refine the codes that
/// cover several causes. The message is only quoted.
/// </summary>
internal static class FailureClassifier
{
    private const int SignalBase = 128;

    /// <param name="isNearMemoryLimit">Whether its peak memory was close to its request.</param>
    internal static Diagnosis Of(ErrorCode code, string message, StatusFacts facts, bool isNearMemoryLimit = false)
    {
        string head = MessageLayout.Headline(message);
        if (code is ErrorCode.ExitCode or ErrorCode.Signal)
        {
            Diagnosis own = OfProgram(code, head, facts, isNearMemoryLimit);
            return RuleOf(facts.Cause) is not { } hinted ? own
                : new(hinted, MessageLayout.HintOf(message) ?? own.Evidence, own.Status) { IsOfStep = true };
        }

        Diagnosis? signal = code == ErrorCode.CannotStart ? OutputSignals.Find(facts.Output) : null;
        FailureRule rule = (code, facts.Cause) switch
        {
            (ErrorCode.CannotStart, StatusCause.None) => signal?.Rule is { } known && known != FailureRule.FileNotFound
                ? known : FailureRule.CannotStart,
            (ErrorCode.CannotStart, _) => RuleOf(facts.Cause) ?? FailureRule.CannotStart,
            (_, StatusCause.WorkerOutOfMemory) => FailureRule.WorkerOutOfMemory,
            (ErrorCode.OutOfMemory, _) => FailureRule.OutOfMemory,
            (ErrorCode.TimedOut, _) => FailureRule.TimedOut,
            (ErrorCode.DiskFull, _) => FailureRule.DiskFull,
            (ErrorCode.WaitExpired, _) => FailureRule.WaitExpired,
            (ErrorCode.AlreadyStarted, _) => FailureRule.AlreadyStarted,
            (ErrorCode.ServiceLost, _) => FailureRule.ServiceLost,
            (ErrorCode.OutputMissing, _) => FailureRule.MissingOutput,
            (ErrorCode.CampaignInvalid, _) => FailureRule.NotGenerated,
            (ErrorCode.OutputRejected, _) => FailureRule.RejectedOutput,
            (ErrorCode.InputMissing, _) or (ErrorCode.BadReference, StatusCause.MissingInput) =>
                FailureRule.MissingInput,
            (_, StatusCause.ChangedInput) => FailureRule.ChangedInput,
            (ErrorCode.BadReference, _) => FailureRule.BadReference,
            (ErrorCode.ChecksumMismatch, _) => FailureRule.Checksum,
            (ErrorCode.TransferFailed, _) => FailureRule.Transfer,
            (ErrorCode.PeerUnreachable, _) => FailureRule.Network,
            (ErrorCode.PeerRefused or ErrorCode.NotAllowed, StatusCause.UntrustedCertificate) => FailureRule.Tls,
            (ErrorCode.PeerRefused, _) or (ErrorCode.NotAllowed, StatusCause.AccessDenied) => FailureRule.Credentials,
            (ErrorCode.NotAllowed, _) => FailureRule.NotAllowed,
            (ErrorCode.PluginRefused, StatusCause.AllocationTooShort) => FailureRule.Outlasted,
            (ErrorCode.PluginRefused, StatusCause.MissingModule) => FailureRule.MissingModule,
            (ErrorCode.PluginRefused, _) => FailureRule.PluginRefused,
            (ErrorCode.PluginFailed, _) => FailureRule.PluginFailed,
            (ErrorCode.JobLost, StatusCause.WallTimeEnded) when facts.Worker is not null => FailureRule.WorkerOutOfTime,
            (ErrorCode.JobLost, _) when facts.Worker is not null => FailureRule.WorkerLost,
            (ErrorCode.JobLost or ErrorCode.Canceled, _) => FailureRule.JobLost,
            (ErrorCode.Quarantined, _) => FailureRule.CrashesAgents,
            _ => FailureRule.Infrastructure,
        };
        signal ??= code == ErrorCode.DiskFull ? OutputSignals.Find(facts.Output) : null;
        return new Diagnosis(rule, signal?.Rule == rule ? signal.Evidence : head);
    }

    /// <summary>Looks for the cause in more output than the message has, if the message showed none.</summary>
    internal static Diagnosis Refine(Diagnosis diagnosis, string logTail)
    {
        if (diagnosis.Rule != FailureRule.ExitCode || diagnosis.IsErrorLine)
        {
            return diagnosis;
        }

        return OutputSignals.Find(logTail) is { } signal ? signal with { Status = diagnosis.Status }
            : OutputSignals.ErrorLine(logTail) is { IsEmpty: false } line
                ? diagnosis with { Evidence = line.ToString() }
            : diagnosis;
    }

    // The causes that an agent finds in the file of a program, or in its output.
    private static FailureRule? RuleOf(StatusCause cause) => cause switch
    {
        StatusCause.MissingProgram => FailureRule.CommandNotFound,
        StatusCause.NotExecutable => FailureRule.NotExecutable,
        StatusCause.LineEndings => FailureRule.LineEndings,
        StatusCause.WrongArchitecture => FailureRule.WrongArchitecture,
        StatusCause.MissingLibrary => FailureRule.MissingLibrary,
        StatusCause.ParallelLaunch => FailureRule.ParallelLaunch,
        _ => null,
    };

    private static Diagnosis OfProgram(ErrorCode code, string head, StatusFacts facts, bool isNearLimit)
    {
        ReadOnlySpan<char> output = facts.Output;
        ReadOnlySpan<char> first = output.IndexOf('\n') is >= 0 and int end ? output[..end] : output;
        if (facts.Cause == StatusCause.FailurePattern)
        {
            return new Diagnosis(FailureRule.FailurePattern, $"{head} {first}".TrimEnd());
        }

        // The output of a C# function begins with its exception.
        if (facts.Exception.Length > 0)
        {
            return new Diagnosis(OutputSignals.Find(first)?.Rule ?? FailureRule.Exception, first.ToString());
        }

        // A signal is counted as a shell reports it.
        (string status, int exit) = facts switch
        {
            { ExitCode: { } number } => ($"exit code {number}", number),
            { Signal: { } number } => ($"signal {number}", SignalBase + number),
            _ => ("", -1),
        };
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
        if (OutputSignals.Find(output) is { } signal
            && (exit != SignalBase + 9 || signal.Rule == FailureRule.OutOfMemory))
        {
            bool isVague = signal.Rule == FailureRule.FileNotFound || signal.Rule == FailureRule.Permission;
            return new Diagnosis(isVague ? byStatus ?? signal.Rule : signal.Rule, signal.Evidence, status);
        }

        ReadOnlySpan<char> line = OutputSignals.ErrorLine(output);
        bool isErrorLine = !line.IsEmpty;
        FailureRule rule = byStatus
            ?? (OutputSignals.HasStackTrace(output) ? FailureRule.Exception
                : exit == 2 && output.Contains("usage:", StringComparison.OrdinalIgnoreCase) ? FailureRule.Usage
                : FailureRule.ExitCode);

        // The last line before a signal is rarely related to it.
        line = isErrorLine || (byStatus is not null && exit > SignalBase) ? line : OutputSignals.LastLine(output);
        return new Diagnosis(rule, line.IsEmpty ? head : line.ToString(), status)
        {
            IsErrorLine = isErrorLine,
            IsOfStep = line.IsEmpty && facts.ExitCode is not null,
        };
    }
}
