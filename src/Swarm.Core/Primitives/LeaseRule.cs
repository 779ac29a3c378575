namespace Swarm.Core.Primitives;

/// <summary>
/// How long work at an unreachable agent, worker or site is awaited: as long as it would take to repeat, so that
/// waiting at most doubles the cost of a real loss. Stored logs depend on these values.
/// </summary>
public static class LeaseRule
{
    /// <summary>Less work than this moves at once.</summary>
    public const long MinMicros = 60_000_000;

    /// <summary>The longest wait for work that could run elsewhere.</summary>
    public const long MaxMicros = 40 * MinMicros;

    /// <summary>The wait for work that can run nowhere else: three days.</summary>
    public const long IrreplaceableMicros = 72 * 60 * MinMicros;

    /// <summary>The shortest wait for an agent that has announced its restart.</summary>
    public const long RestartMicros = 5 * MinMicros;

    /// <summary>The lease of an attempt.</summary>
    /// <param name="spec">Its activity, whose author may have set the lease.</param>
    /// <param name="lostMicros">The time that would be lost with it.</param>
    /// <param name="canMove">Whether it could run elsewhere.</param>
    public static long Micros(ActivitySpec spec, long lostMicros, bool canMove) =>
        spec.Lease is { } chosen ? chosen.Ticks / TimeSpan.TicksPerMicrosecond
        : !canMove ? IrreplaceableMicros
        : lostMicros < MinMicros ? 0 : Math.Min(lostMicros, MaxMicros);

    /// <summary>The longest lease that an activity can have. Its programs end if their agent is away longer.</summary>
    public static long LongestMicros(ActivitySpec spec) => Math.Max(RestartMicros, Micros(spec, 0, canMove: false));
}
