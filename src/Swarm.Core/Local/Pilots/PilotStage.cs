namespace Swarm.Core.Local.Pilots;

/// <summary>The stage of a pilot, as seen by the agent that launched it.</summary>
public enum PilotStage
{
    /// <summary>Its batch job is queued.</summary>
    Queued = 0,

    /// <summary>Its batch job is running, but its workers have not connected yet.</summary>
    Starting = 1,

    /// <summary>Its workers are connected.</summary>
    Working = 2,
}
