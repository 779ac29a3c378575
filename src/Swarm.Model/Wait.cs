namespace Swarm.Model;

/// <summary>What an activity waits for.</summary>
/// <param name="Kind">What sort of thing it is.</param>
/// <param name="Subject">Its name, as <see cref="WaitKind"/> describes it; empty if it has none.</param>
public sealed record Wait(WaitKind Kind, string Subject = "")
{
    // The last second of the year 9999.
    private const long MaxSeconds = 253_402_300_799;

    /// <summary>When the wait ends at the latest, in whole seconds; null if it has no deadline.</summary>
    public DateTimeOffset? Until => UntilMicros == 0 ? null : DateTimeOffset.UnixEpoch.AddTicks(10 * UntilMicros);

    /// <summary>The same in microseconds since 1970, or 0.</summary>
    internal long UntilMicros { get; init => field = Math.Clamp(value / 1_000_000, 0, MaxSeconds) * 1_000_000; }

    /// <summary>Whether it is for an <see cref="Outage"/> to end.</summary>
    internal bool IsOutage => Kind is WaitKind.Agent or WaitKind.Server or WaitKind.Disk or WaitKind.BatchSystem;

    /// <summary>What an outage or a lease waits for, in words, such as <c>agent 'scope'</c>.</summary>
    internal string Awaited => Kind switch
    {
        WaitKind.Agent or WaitKind.Holder or WaitKind.AbsentAgent => $"agent '{Subject}'",
        WaitKind.Disk => "disk space",
        WaitKind.Suspension => "a suspended batch job",
        WaitKind.IdleWorkers => $"room that the idle workers of group '{Subject}' may hold",
        _ => Subject.Length > 0 ? Subject : "an unreachable host",
    };

    /// <summary>The deadline in words; empty for none.</summary>
    internal string Deadline => Until is { } time ? Format(time) : "";

    /// <summary>Whether an activity waits between two attempts. The reader of an absent output stays queued.</summary>
    /// <param name="state">Its state.</param>
    /// <param name="released">The wait with which its last attempt ended, or null.</param>
    internal static bool Holds(ActivityState state, Wait? released) => released is not null
        && (state == ActivityState.Created || (state == ActivityState.Queued && released.Kind == WaitKind.Holder));

    internal static string Format(DateTimeOffset time) =>
        FormattableString.Invariant($"{time.UtcDateTime:yyyy-MM-dd HH:mm:ss} UTC");
}
