namespace Swarm.Core.Views;

/// <summary>
/// The timeouts and counts that decide whether a log entry is valid. They come from the founding entry, never from an
/// agent's configuration, so that every agent and every later release replays a log to the same state.
/// </summary>
/// <param name="LossWaitMicros">
/// How long, in broker time, members that were claimed lost have to answer before a minority may remove them.
/// </param>
/// <param name="StartWaitMicros">
/// How long, in the log's working time, an assigned attempt may go without its first report before it can be revoked.
/// </param>
/// <param name="ProgressWaitMicros">The same for the time between two reports.</param>
/// <param name="LimitGraceMicros">
/// How long after its own time limit an attempt may stay open: storing the outputs takes time too.
/// </param>
/// <param name="MaxSilenceMicros">
/// The most by which working time advances between two entries, so that a broker outage revokes nothing.
/// </param>
/// <param name="MaxReleases">How often an activity may be released or lost before it fails.</param>
/// <param name="MaxLostAgents">How many agents may fail while running an activity before it is quarantined.</param>
public sealed record ReplayLimits(
    long LossWaitMicros,
    long StartWaitMicros,
    long ProgressWaitMicros,
    long LimitGraceMicros,
    long MaxSilenceMicros,
    int MaxReleases,
    int MaxLostAgents)
{
    /// <summary>The longest that any of the timeouts may be: one day.</summary>
    public const long MaxMicros = 86_400_000_000;

    /// <summary>
    /// The limits of a swarm founded with <c>ProtocolVersion.Oldest</c>. Stored logs depend on these values.
    /// </summary>
    public static ReplayLimits Original { get; } =
        new(10_000_000, 45_000_000, 120_000_000, 600_000_000, 20_000_000, 8, 3);

    /// <summary>
    /// The limits of a new swarm. The loss wait is above a broker cluster's failover of 3 to 7 s. The start and
    /// progress waits are three and eight report intervals (<c>CoreSettings.ProgressMicros</c>).
    /// </summary>
    public static ReplayLimits Default => Original;

    /// <summary>Whether every limit is in its range.</summary>
    public bool IsValid =>
        ((long[])[LossWaitMicros, StartWaitMicros, ProgressWaitMicros, LimitGraceMicros, MaxSilenceMicros])
            .All(micros => micros is > 0 and <= MaxMicros)
        && MaxReleases is >= 1 and <= 1_000
        && MaxLostAgents is >= 2 and <= 1_000;
}
