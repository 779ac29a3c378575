using Swarm.Model;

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

    /// <summary>The outage or the suspension that the line names; null for none.</summary>
    internal Wait? Wait { get; init; }

    /// <summary>In the first report that is not waiting: how long the attempt has already been running.</summary>
    internal TimeSpan Elapsed { get; init; }

    /// <summary>What extends the time limit of a batch job; null for other attempts.</summary>
    internal Batch.JobSuspensions? Suspensions { get; init; }
}
