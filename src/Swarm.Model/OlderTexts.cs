using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Model;

/// <summary>
/// The one adapter from sentences to <see cref="StatusFacts"/>. It reads what has no facts: the entries, snapshots and
/// run records before protocol 24, and the messages of external plugins.
/// </summary>
/// <remarks>
/// The texts here are those of 0.4.0, and never change. Replay depends on the exit code, the worker and the covered
/// note.
/// </remarks>
internal static partial class OlderTexts
{
    private static readonly StatusFacts s_read = new() { IsRead = true };

    // What the start of a program and the movers said anywhere in a message, in order of precedence.
    private static readonly (string Phrase, StatusCause Cause)[] s_phrases =
    [
        ("has Windows line endings", StatusCause.LineEndings),
        ("' is not executable", StatusCause.NotExecutable),
        ("is a folder; name a program", StatusCause.NotExecutable),
        ("needs a loader that does not exist", StatusCause.MissingLibrary),
        ("is not an executable for this machine", StatusCause.WrongArchitecture),
        ("is not on PATH", StatusCause.MissingProgram),
        ("names in its #! line", StatusCause.MissingProgram),
        ("or write a path this agent has", StatusCause.MissingProgram),
        ("untrusted certificate", StatusCause.UntrustedCertificate),
        ("HTTP status 401", StatusCause.AccessDenied),
        ("HTTP status 403", StatusCause.AccessDenied),
        ("access is denied", StatusCause.AccessDenied),
    ];

    /// <summary>The facts of the message of an outcome or a change, which for a success has its warnings.</summary>
    internal static StatusFacts OfMessage(ErrorCode code, string message)
    {
        if (message.Length == 0)
        {
            return StatusFacts.None;
        }

        StatusFacts facts = WorkerIn(message) is { } worker ? s_read with { Worker = worker } : s_read;
        return code switch
        {
            ErrorCode.None => OfWarnings(facts, message),
            ErrorCode.Skipped or ErrorCode.Canceled or ErrorCode.AwaitsApproval => facts,
            ErrorCode.TooManyReleases => OfFailure(facts, code, message.Split("; last: ", 2)[^1]),
            _ => OfFailure(facts, code, message),
        };
    }

    private static StatusFacts OfWarnings(StatusFacts facts, string warnings)
    {
        string[] lines = warnings.Split('\n');
        int line = Array.FindIndex(lines, one => Has(one, "it left files that are not outputs: "));
        return line < 0 ? facts : facts with { LeftoverLine = line, AreLeftoversKept = Kept().IsMatch(lines[line]) };
    }

    private static StatusFacts OfFailure(StatusFacts facts, ErrorCode code, string message)
    {
        string[] lines = message.Split('\n');
        string head = MessageLayout.Headline(message);
        string tail = string.Join('\n', lines.Skip(1).Where(line => !Starts(line, "workspace kept on ")));
        (Match status, Match thrown) = (Status().Match(head), Thrown().Match(head));
        bool isThrown = thrown.Success && code is ErrorCode.ExitCode or ErrorCode.TooManyReleases;
        int? number = status.Success ? int.Parse(status.Groups[2].ValueSpan, CultureInfo.InvariantCulture) : null;

        // A summary that is no plain exit status may quote the program, as that of a map does.
        bool quotes = isThrown || (tail.Length == 0 && code != ErrorCode.OutputMissing && !PlainStatus().IsMatch(head));
        return facts with
        {
            Cause = CauseOf(code, head, message),
            ExitCode = status.Groups[1].Value == "exit code" ? number : null,
            Signal = status.Groups[1].Value == "signal" ? number : null,
            IsOfPart = status.Success && !PlainStatus().IsMatch(head),
            Output = !quotes ? tail : tail.Length == 0 ? head : $"{head}\n{tail}",
            Exception = isThrown ? thrown.Groups["type"].Value : "",
            Location = isThrown ? thrown.Groups["place"].Value : First(ScriptLine(), head) ?? "",
            HasSavedCheckpoint = Has(message, "its checkpoint was saved"),
            SuspectGroup = First(OnlyNode(), message),
            Wait = WaitInFailure(message),
        };
    }

    private static StatusCause CauseOf(ErrorCode code, string head, string message)
    {
        bool Is(ErrorCode wanted) => code == wanted || code == ErrorCode.TooManyReleases;
        return head switch
        {
            _ when Is(ErrorCode.JobLost) && Has(message, "its wall time has ended") => StatusCause.WallTimeEnded,
            _ when Is(ErrorCode.JobLost) && Starts(head, "worker ") => StatusCause.WorkerLost,
            _ when Starts(head, "exit code 0, but ") => StatusCause.FailurePattern,
            _ when Starts(head, "cannot load the module") => StatusCause.MissingModule,
            _ when Outlasted().IsMatch(head) => StatusCause.AllocationTooShort,
            _ when SiteUnreachable().IsMatch(message) => StatusCause.SiteUnreachable,
            _ when SiteUnlinked().IsMatch(message) => StatusCause.SiteUnlinked,
            _ when SiteQuota().IsMatch(head) => StatusCause.SiteQuota,
            _ when Is(ErrorCode.BadReference) && Has(head, "' has changed since") => StatusCause.ChangedInput,
            _ when Is(ErrorCode.BadReference) && MissingInput().IsMatch(head) => StatusCause.MissingInput,
            _ when Is(ErrorCode.AgentLost) && Has(head, " is no longer in the swarm") => StatusCause.AgentRemoved,
            _ when Is(ErrorCode.AgentLost) && Has(head, " restarted") => StatusCause.AgentRestarted,
            _ when Is(ErrorCode.AgentLost) && Has(head, " was evicted") => StatusCause.AgentEvicted,
            _ when Is(ErrorCode.AgentLost) && Has(head, " within the lease") => StatusCause.LeaseEnded,
            _ => Array.Find(s_phrases, one => Has(message, one.Phrase)).Cause,
        };
    }

    private static string? WorkerIn(string text) =>
        Starts(text, "worker ") ? text.Split([' ', ',', ':', ';'], 3)[1] : null;

    private static bool Has(string text, string phrase) => text.Contains(phrase, StringComparison.Ordinal);

    private static bool Starts(string text, string phrase) => text.StartsWith(phrase, StringComparison.Ordinal);

    private static string? First(Regex pattern, string text) =>
        pattern.Match(text) is { Success: true } match ? match.Groups[1].Value : null;

    [GeneratedRegex("(exit code|signal) ([0-9]{1,3})")]
    private static partial Regex Status();

    [GeneratedRegex("^(?:exit code|ended by signal) [0-9]")]
    private static partial Regex PlainStatus();

    [GeneratedRegex(@"^(?:(?<type>[^\s:]+) in (?<place>.+?:[0-9]+)|(?<type>[^\s:]+Exception)): ")]
    private static partial Regex Thrown();

    [GeneratedRegex(@"^(?:exit code [0-9]+|ended by [^;]*?) in (line [0-9]+(?: \([^)]*\))?)")]
    private static partial Regex ScriptLine();

    [GeneratedRegex(@"\nhint: no other node was there to try\. .*'swarm worker set (\S+) --exclude ")]
    private static partial Regex OnlyNode();

    [GeneratedRegex(@"\. They stay for up to [0-9]+ days$")]
    private static partial Regex Kept();

    [GeneratedRegex("^it (?:outlasted a whole allocation|was not started, because others of its step outlasted)")]
    private static partial Regex Outlasted();

    // The ledger's own messages are matched whole, because others may quote a program's output.
    [GeneratedRegex(@"^site \S+ was unreachable for too long\z")]
    private static partial Regex SiteUnreachable();

    [GeneratedRegex(@"^site \S+ (?:was unlinked|has removed the link)\z")]
    private static partial Regex SiteUnlinked();

    [GeneratedRegex(@"^at site \S+, the quota of ")]
    private static partial Regex SiteQuota();

    [GeneratedRegex("' did not produce '|' does not exist|^the input is not available")]
    private static partial Regex MissingInput();
}
