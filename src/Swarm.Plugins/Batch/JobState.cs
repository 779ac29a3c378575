namespace Swarm.Plugins.Batch;

/// <summary>A job's state, independent of the batch system. The names are those of PSI/J.</summary>
internal enum JobState
{
    /// <summary>The job waits for resources.</summary>
    Queued = 0,

    /// <summary>The job is running or being cleaned up.</summary>
    Active = 1,

    /// <summary>The job exited with 0.</summary>
    Completed = 2,

    Failed = 3,

    Canceled = 4,
}
