using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Model;

// Progress notes, and the waits that they name.
internal static partial class OlderTexts
{
    private const string Lease = "unreachable, waiting until ";
    private const string ClaimMark = "publishing ";

    /// <summary>The facts of a progress note.</summary>
    internal static StatusFacts OfNote(string note)
    {
        if (!Starts(note, Lease))
        {
            return note.Length == 0 ? StatusFacts.None : OfReported(note);
        }

        string covered = note.Split("; last: ", 2) is [_, var last] ? last : "";
        StatusFacts facts = OfReported(covered);
        return facts with
        {
            Cause = covered.EndsWith(", whose job is suspended", StringComparison.Ordinal)
                ? StatusCause.WorkerSuspended : StatusCause.None,
            Wait = new Wait(WaitKind.Lease) { UntilMicros = DeadlineIn(note) },
            Covered = (covered, facts.Wait),
        };
    }

    /// <summary>A note in the form in which older agents find a claim.</summary>
    internal static string WithClaim(string note, Digest claim) => $"{note}; {ClaimMark}{claim}";

    /// <summary>A note without the digest of such a claim.</summary>
    internal static string WithoutClaim(string note) => note.Split($"; {ClaimMark}")[0];

    /// <summary>Whether the problem of a worker group is that its job is suspended.</summary>
    internal static bool IsSuspension(string problem) => Has(problem, "the batch system has suspended job");

    private static StatusFacts OfReported(string note) => s_read with
    {
        Worker = WorkerIn(note),
        Claim = note.Split(ClaimMark) is [_, .., var last] && Digest.TryParse(last, out Digest claim) ? claim : null,
        Wait = note switch
        {
            _ when Has(note, Lease) => new Wait(WaitKind.Lease) { UntilMicros = DeadlineIn(note) },
            _ when Starts(note, "suspended as ") => new Wait(WaitKind.Suspension),
            _ when Starts(note, "the quota of ") => new Wait(WaitKind.SiteQuota),
            _ => OutageIn(note),
        },
    };

    private static Wait? WaitInFailure(string message) => OutageIn(message)
        ?? (First(Holder(), message) is { } agent ? new Wait(WaitKind.Holder, agent)
            : First(Expiry(), message) is { } awaited ? WaitFor(awaited) : null);

    private static Wait? OutageIn(string text) =>
        text.Split("waiting until ", 2) is [_, var wait] && wait.Split(" UTC for ", 2) is [_, var rest]
        && rest.Split(": ", 2) is var parts
            ? (parts is [var system, var why] && Starts(why, "it is not ")
                ? new Wait(WaitKind.BatchSystem, system) : WaitFor(parts[0])) with
            {
                UntilMicros = DeadlineIn(text),
            }
            : null;

    private static Wait WaitFor(string awaited) => awaited == "disk space" ? new Wait(WaitKind.Disk)
        : First(NamedAgent(), awaited) is { } agent ? new Wait(WaitKind.Agent, agent)
        : new Wait(WaitKind.Server, awaited);

    private static long DeadlineIn(string text) => DateTimeOffset.TryParseExact(
        First(Deadline(), text), "yyyy-MM-dd HH:mm:ss", CultureInfo.InvariantCulture, DateTimeStyles.AssumeUniversal,
        out DateTimeOffset until) ? until.ToUnixTimeSeconds() * 1_000_000 : 0;

    [GeneratedRegex("waiting until ([0-9: -]{19}) UTC")]
    private static partial Regex Deadline();

    [GeneratedRegex("^agent '(.*)'$")]
    private static partial Regex NamedAgent();

    [GeneratedRegex("; waiting up to [0-9]+ s for agent '([^']+)' before computing it again")]
    private static partial Regex Holder();

    [GeneratedRegex(@"it waited \S+ for (.{1,200}?) \(\.WaitsUpTo")]
    private static partial Regex Expiry();
}
