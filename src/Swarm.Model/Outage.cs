namespace Swarm.Model;

/// <summary>
/// Something unavailable that work waits for, and the rule for that wait. Stored logs depend on its times and texts.
/// </summary>
/// <param name="Kind">What it is.</param>
/// <param name="Name">The placement of the agent, or the scheme and host of the server.</param>
/// <param name="IsConfirmed">Whether it is known to exist. A server that has never answered may be a typo.</param>
internal sealed record Outage(OutageKind Kind, string Name, bool IsConfirmed)
{
    /// <summary>How many waiting activities try after each one that got through.</summary>
    internal const int WakeFactor = 4;

    private const int MaxReasonLength = 300;

    /// <summary>A server that does not answer. The agent adds its name, and whether it ever has.</summary>
    internal static Outage SilentServer { get; } = new(OutageKind.Server, "", IsConfirmed: false);

    /// <summary>A server that answers that it cannot serve now.</summary>
    internal static Outage BusyServer { get; } = new(OutageKind.Server, "", IsConfirmed: true);

    internal static Outage FullDisk { get; } = new(OutageKind.Disk, "", IsConfirmed: true);

    internal static Outage Permanent { get; } = new(OutageKind.Permanent, "", IsConfirmed: false);

    /// <summary>What is awaited, in words. Activities with the same subject wait together.</summary>
    internal string Subject => WaitUntil(0).Awaited;

    /// <summary>The outage that a failure names, or else the one that its code implies; null for none.</summary>
    internal static Outage? Of(ErrorCode code, Outage? named) =>
        named ?? (code == ErrorCode.DiskFull ? FullDisk : null);

    /// <summary>The time between two tries: a quarter of the wait so far, from a second to five minutes.</summary>
    internal static TimeSpan PauseAfter(TimeSpan waited) =>
        TimeSpan.FromTicks(Math.Clamp(waited.Ticks / 4, TimeSpan.TicksPerSecond, 5 * TimeSpan.TicksPerMinute));

    /// <summary>The wait for it, with a deadline in microseconds since 1970, or 0.</summary>
    internal Wait WaitUntil(long untilMicros) => Kind switch
    {
        OutageKind.Agent => new Wait(WaitKind.Agent, Name) { UntilMicros = untilMicros },
        OutageKind.Server => new Wait(WaitKind.Server, Name) { UntilMicros = untilMicros },
        _ => new Wait(WaitKind.Disk) { UntilMicros = untilMicros },
    };

    /// <summary>The same for a time.</summary>
    internal Wait WaitUntil(DateTimeOffset until) => WaitUntil(until.ToUnixTimeSeconds() * 1_000_000);

    /// <summary>How long an activity waits for it.</summary>
    internal TimeSpan LimitFor(ActivitySpec activity) =>
        activity.WaitLimit ?? (IsConfirmed ? TimeSpan.FromDays(3) : TimeSpan.FromMinutes(5));

    /// <summary>The progress note of an activity that waits for it.</summary>
    internal string Note(DateTimeOffset until, string why) =>
        $"waiting until {Wait.Format(until)} for {Subject}: {Printable.Of(why.Replace('\n', ' '), MaxReasonLength)}";

    /// <summary>The same for a time in microseconds since 1970.</summary>
    internal string Note(long untilMicros, string why) =>
        Note(DateTimeOffset.UnixEpoch + TimeSpan.FromMicroseconds(untilMicros), why);

    /// <summary>The message of an activity that has waited in vain.</summary>
    internal string Expiry(TimeSpan limit, string why) =>
        $"it waited {DurationParser.Write(limit)} for {Subject} (.WaitsUpTo sets that time); last: {why}";
}
