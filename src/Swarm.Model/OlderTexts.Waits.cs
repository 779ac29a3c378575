using System.Globalization;
using System.Text.RegularExpressions;

namespace Swarm.Model;

// Progress notes, and the explanations of waits.
internal static partial class OlderTexts
{
    private const string Lease = "unreachable, waiting until ";
    private const string ClaimMark = "publishing ";

    // The sentences of an explanation, in order of precedence. The group of a pattern is the subject.
    private static readonly (Func<Regex> Pattern, WaitKind Kind)[] s_reasons =
    [
        (SuspendedWorkers, WaitKind.SuspendedWorkers),
        (AbsentAgent, WaitKind.AbsentAgent),
        (EvictedAgent, WaitKind.EvictedAgent),
        (NoAgent, WaitKind.CapableAgent),
        (UnlinkedSite, WaitKind.UnlinkedSite),
        (UnreachableSite, WaitKind.UnreachableSite),
        (UsedQuota, WaitKind.SiteQuota),
        (RefusingSite, WaitKind.RefusingSite),
        (BusySite, WaitKind.Site),
        (NoQuorum, WaitKind.Quorum),
        (FailingGroup, WaitKind.WorkerGroup),
        (NoPilot, WaitKind.Pilot),
        (RetryDelay, WaitKind.Retry),
        (FullLimit, WaitKind.Limit),
        (SilentAgent, WaitKind.SilentAgent),
        (DrainingAgent, WaitKind.DrainingAgent),
        (NoWorker, WaitKind.Worker),
        (Ahead, WaitKind.Queue),
        (BusyAgents, WaitKind.Cores),
    ];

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

    /// <summary>What one sentence of an explanation says that an activity waits for; null if it is no wait.</summary>
    internal static Wait? OfReason(string reason)
    {
        foreach ((Func<Regex> pattern, WaitKind kind) in s_reasons)
        {
            if (pattern().Match(reason) is { Success: true } match)
            {
                return new Wait(kind, match.Groups["name"].Value);
            }
        }

        return null;
    }

    /// <summary>The facts of the reason for which some activities of a campaign make no progress.</summary>
    internal static StatusFacts OfStall(string reason)
    {
        if (!Has(reason, Lease))
        {
            return s_read with
            {
                Wait = Starts(reason.Split(": ", 2)[^1], "suspended as ") ? new Wait(WaitKind.Suspension)
                    : OutageIn(reason) ?? OfReason(reason),
            };
        }

        Match at = LeaseHolder().Match(reason);
        return s_read with
        {
            Wait = new Wait(WaitKind.Lease, at.Groups["name"].Value) { UntilMicros = DeadlineIn(reason) },
            Worker = at.Groups["worker"].Success ? WorkerIn(reason.Split("; last: ", 2)[^1]) ?? "" : null,
        };
    }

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

    [GeneratedRegex("^at (?<worker>a worker of )?(?<name>.{1,200}?): unreachable, waiting until ")]
    private static partial Regex LeaseHolder();

    [GeneratedRegex(@"^(?:at (?<name>\S+), )?.*the batch system has suspended job")]
    private static partial Regex SuspendedWorkers();

    [GeneratedRegex("^no current member can run it while agent '(?<name>[^']+)' is away")]
    private static partial Regex AbsentAgent();

    [GeneratedRegex("^no current member can run it since agent '(?<name>[^']+)' was evicted")]
    private static partial Regex EvictedAgent();

    [GeneratedRegex("no current member can run it")]
    private static partial Regex NoAgent();

    [GeneratedRegex(@"no site '(?<name>[\w-]+)' is linked|go to site (?<name>[\w-]+): it has removed the link")]
    private static partial Regex UnlinkedSite();

    [GeneratedRegex(@"(?:go to site |(?:^|; )site )(?<name>[\w-]+).*(?: is unreachable|it has not been reached yet)")]
    private static partial Regex UnreachableSite();

    [GeneratedRegex(@"go to site (?<name>[\w-]+) .*its hourly quota is used up|^at site:(?<name>\S+): the quota of ")]
    private static partial Regex UsedQuota();

    [GeneratedRegex(@"it cannot go to site (?<name>[\w-]+)")]
    private static partial Regex RefusingSite();

    [GeneratedRegex(@"it could go to site (?<name>[\w-]+)")]
    private static partial Regex BusySite();

    [GeneratedRegex("has no quorum")]
    private static partial Regex NoQuorum();

    [GeneratedRegex(@"^(?:at (?<name>\S+), )?.*' gets no nodes: ")]
    private static partial Regex FailingGroup();

    [GeneratedRegex(@"it waits for a pilot(?: of (?<name>[^\s:]+))?")]
    private static partial Regex NoPilot();

    [GeneratedRegex(" is (?:retried|tried again) in ")]
    private static partial Regex RetryDelay();

    [GeneratedRegex("it waits for the limit(?: '(?<name>[^']*)')?")]
    private static partial Regex FullLimit();

    [GeneratedRegex(@"^(?<name>[^\s,]+).*has been silent for")]
    private static partial Regex SilentAgent();

    [GeneratedRegex(@"^(?<name>\S+) is draining;")]
    private static partial Regex DrainingAgent();

    [GeneratedRegex(@"it waits for a worker(?: of (?<name>\S+))?")]
    private static partial Regex NoWorker();

    [GeneratedRegex("ahead of it (?:are |in the queue)")]
    private static partial Regex Ahead();

    [GeneratedRegex("busy or about to start it")]
    private static partial Regex BusyAgents();
}
