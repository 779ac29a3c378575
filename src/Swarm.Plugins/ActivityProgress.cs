namespace Swarm.Plugins;

/// <summary>An attempt's progress, as printed by <c>swarm activity show</c> and <c>explain</c>.</summary>
/// <param name="Line">One line, such as <c>12 of 30 files</c>.</param>
/// <param name="Fraction">The completed fraction, from 0 to 1; null if unknown.</param>
public sealed record ActivityProgress(string Line, double? Fraction = null)
{
    /// <summary>
    /// Whether the attempt is still queued for resources, like a pending batch job: see
    /// <see cref="IActivityPlugin.WaitsElsewhere"/>.
    /// </summary>
    public bool IsWaiting { get; init; }

    /// <summary>In the first report that is not waiting: how long the attempt has already been running.</summary>
    internal TimeSpan Elapsed { get; init; }

    /// <summary>Whether the batch system has suspended the attempt's job.</summary>
    internal bool IsSuspended { get; init; }

    /// <summary>How long the job has been suspended in all.</summary>
    internal TimeSpan Suspended { get; init; }

    /// <summary>Whether the batch system enforces the very time limit of the attempt.</summary>
    internal bool LimitIsWalltime { get; init; }
}
