using System.Text.RegularExpressions;

namespace Swarm.Analysis.Traces;

/// <summary>Reads what is awaited from the messages of the log, which has no other record of it.</summary>
public static partial class WaitText
{
    /// <summary>What a released attempt waits for, such as <c>agent 'scope'</c>; null if it met no outage.</summary>
    public static string? SubjectIn(string message) => Outage.SubjectIn(message) ?? First(Holder(), message);

    /// <summary>Whether an activity waits for an outage to end. The reader of an absent output stays queued.</summary>
    /// <param name="state">Its state.</param>
    /// <param name="released">The message with which its last attempt ended.</param>
    public static bool IsWaiting(ActivityState state, string released) => released.Length > 0 && state switch
    {
        ActivityState.Created => SubjectIn(released) is not null,
        ActivityState.Queued => Holder().IsMatch(released),
        _ => false,
    };

    /// <summary>What an activity has waited for in vain; null if the message does not say.</summary>
    internal static string? ExpiredIn(string message) => First(Expiry(), message);

    /// <summary>The agent that could run an activity if it were present; null if an explanation names none.</summary>
    internal static string? AbsentIn(string reason) => First(Absent(), reason);

    /// <summary>The name of the evicted agent that could have run an activity; null for none.</summary>
    internal static string? EvictedIn(string reason) => First(Evicted(), reason);

    /// <summary>Whether the wait is for a batch job to be resumed, and so has no deadline.</summary>
    internal static bool IsSuspension(string reason) =>
        reason.Split(": ", 2)[^1].StartsWith(WorkerNames.SuspendedAs, StringComparison.Ordinal);

    /// <summary>What a wait is for and when it ends, such as "for disk space until …".</summary>
    internal static string Describe(string reason) => IsSuspension(reason) ? "for a suspended batch job" :
        $"for {First(Lease(), reason) ?? Outage.SubjectIn(reason) ?? "an unreachable host"}"
        + (First(Deadline(), reason) is { } time ? $" until {time}" : "");

    private static string? First(Regex pattern, string text) =>
        pattern.Match(text) is { Success: true } match ? match.Groups[1].Value : null;

    [GeneratedRegex("; waiting up to [0-9]+ s for (agent '[^']+') before computing it again")]
    private static partial Regex Holder();

    [GeneratedRegex(@"it waited \S+ for (.{1,200}?) \(\.WaitsUpTo")]
    private static partial Regex Expiry();

    [GeneratedRegex("^no current member can run it while (agent '[^']+') is away")]
    private static partial Regex Absent();

    [GeneratedRegex("^no current member can run it since agent '([^']+)' was evicted")]
    private static partial Regex Evicted();

    [GeneratedRegex("^at (.{1,200}?): unreachable, waiting until ")]
    private static partial Regex Lease();

    [GeneratedRegex("waiting until ([0-9: -]{19} UTC)")]
    private static partial Regex Deadline();
}
