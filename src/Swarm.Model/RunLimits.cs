namespace Swarm.Model;

/// <summary>The values of an activity's <see cref="AutomaticLimits"/>; 0 for a limit that is not automatic.</summary>
/// <param name="MemoryBytes">The memory request.</param>
/// <param name="Micros">The time limit, or the walltime of a batch job.</param>
internal readonly record struct RunLimits(long MemoryBytes, long Micros)
{
    internal static RunLimits Of(ActivitySpec activity) => new(
        activity.Automatic.HasFlag(AutomaticLimits.Memory) ? activity.Resources.MemoryBytes : 0,
        activity.Automatic.HasFlag(AutomaticLimits.Time) && TimeOf(activity) is { } time
            ? time.Ticks / TimeSpan.TicksPerMicrosecond : 0);

    /// <summary>The time limit that automatic sizing starts from; null if the activity has none.</summary>
    internal static TimeSpan? TimeOf(ActivitySpec activity) =>
        (BatchSystems.Include(activity.Plugin) ? BatchSystems.WalltimeOf(activity) : null) ?? activity.TimeLimit;

    /// <summary>The limit that a failure has exceeded; 0 for a failure of another kind.</summary>
    internal long ExceededBy(ErrorCode code) => code switch
    {
        ErrorCode.OutOfMemory => MemoryBytes,
        ErrorCode.TimedOut => Micros,
        _ => 0,
    };
}
