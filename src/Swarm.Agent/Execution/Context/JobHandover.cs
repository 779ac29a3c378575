namespace Swarm.Agent.Execution.Context;

/// <summary>
/// The jobs that an attempt inherits and leaves behind. The runner reads it when the attempt has ended, also by
/// cancellation, so that every job is either passed to the next attempt or canceled.
/// </summary>
internal sealed class JobHandover
{
    /// <summary>The external job of an earlier attempt of the same activity on this agent, if any.</summary>
    internal DetachedJobs.Job? Inherited { get; set; }

    /// <summary>
    /// Whether that job may still be running, because the plugin could not cancel it or detached from it again.
    /// </summary>
    internal bool IsInheritedRunning { get; set; }

    /// <summary>
    /// That job's workspace, if it ended with some map elements complete. The plugin reuses their results.
    /// </summary>
    internal string? EndedElements { get; set; }

    /// <summary>Whether the plugin may leave its external job running when canceled.</summary>
    internal bool MayDetach { get; set; }

    /// <summary>Whether the plugin left its job running.</summary>
    internal bool HasDetached { get; private set; }

    /// <summary>Whether the plugin reported success, which implies that no external job remains.</summary>
    internal bool IsDone { get; set; }

    /// <summary>Leaves the job running if that is allowed, and returns whether it is.</summary>
    internal bool TryDetach() => HasDetached = MayDetach;
}
