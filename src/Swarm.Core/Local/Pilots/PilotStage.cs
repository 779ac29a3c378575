namespace Swarm.Core.Local.Pilots;

/// <summary>The stage of a pilot, as seen by the agent that launched it.</summary>
public enum PilotStage
{
    /// <summary>Its batch job is queued.</summary>
    Queued = 0,

    /// <summary>Its batch job is running, but it has not joined the swarm yet.</summary>
    Starting = 1,

    /// <summary>It is a member of the swarm.</summary>
    Working = 2,
}
