namespace Swarm.Plugins;

/// <summary>A pilot's job as reported by the batch system.</summary>
/// <param name="Id">The job's id.</param>
/// <param name="Name">The job's name.</param>
/// <param name="HasBegun">Whether the job is running rather than pending.</param>
/// <param name="Note">The batch system's pending reason or node list; may be empty.</param>
public sealed record PilotJob(string Id, string Name, bool HasBegun, string Note)
{
    /// <summary>Why the batch system will never start it; null if it may.</summary>
    internal string? Obstacle { get; init; }

    /// <summary>Whether it has begun, and the batch system has stopped its processes for now.</summary>
    internal bool IsSuspended { get; init; }
}
