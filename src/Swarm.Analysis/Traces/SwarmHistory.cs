namespace Swarm.Analysis.Traces;

/// <summary>The swarm's recent history, oldest first. Times are broker time in microseconds since 1970.</summary>
public sealed record SwarmHistory(
    IReadOnlyList<SwarmHistory.MemberEvent> Members, IReadOnlyList<SwarmHistory.Interval> Decisions, long NowMicros)
{
    /// <summary>The length of an <see cref="Interval"/>.</summary>
    public const long IntervalMicros = 5_000_000;

    /// <summary>A change of membership: joined, restarted, left, lost, banned, evicted or pardoned.</summary>
    public sealed record MemberEvent(long Micros, string Agent, string Kind, string Detail);

    /// <summary>The decisions of one interval. The latencies are 0 if the asked agent took part in none.</summary>
    public sealed record Interval(
        long StartMicros, int Decisions, int Assignments, long MeanLatencyMicros, long MaxLatencyMicros);
}
