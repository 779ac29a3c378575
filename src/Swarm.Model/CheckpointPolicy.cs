namespace Swarm.Model;

/// <summary>Which files of an unfinished attempt are saved and given to the next one.</summary>
/// <param name="Paths">Files or folders below the working directory.</param>
/// <param name="Interval">How often they are saved while the attempt runs; null for the agent's default.</param>
/// <param name="Grace">The time between SIGTERM and SIGKILL; null for the agent's default.</param>
public sealed record CheckpointPolicy(IReadOnlyList<string> Paths, TimeSpan? Interval = null, TimeSpan? Grace = null)
{
    /// <summary>The shortest interval.</summary>
    public static TimeSpan MinInterval { get; } = TimeSpan.FromSeconds(1);

    /// <summary>The longest interval.</summary>
    public static TimeSpan MaxInterval { get; } = TimeSpan.FromDays(30);

    /// <summary>The longest grace period.</summary>
    public static TimeSpan MaxGrace { get; } = TimeSpan.FromHours(1);
}
