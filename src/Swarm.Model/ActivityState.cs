namespace Swarm.Model;

/// <summary>The state of an activity, derived from the log.</summary>
public enum ActivityState
{
    /// <summary>It waits for activities it depends on.</summary>
    Created = 0,

    /// <summary>It is ready to run and waits for the swarm to assign it.</summary>
    Queued = 1,

    /// <summary>It is assigned to an agent, which has not yet reported a start.</summary>
    Assigned = 2,

    /// <summary>Its agent is staging its inputs.</summary>
    StagingIn = 3,

    /// <summary>It is running.</summary>
    Running = 4,

    /// <summary>It succeeded, and its outputs are stored.</summary>
    Completed = 5,

    /// <summary>It failed and will not be retried automatically.</summary>
    Failed = 6,

    /// <summary>It was canceled.</summary>
    Canceled = 7,

    /// <summary>It never ran because a dependency failed.</summary>
    Skipped = 8,
}
