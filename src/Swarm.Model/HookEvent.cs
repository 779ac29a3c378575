namespace Swarm.Model;

/// <summary>The event of a campaign or an activity on which a hook runs.</summary>
public enum HookEvent
{
    /// <summary>The campaign was accepted, or the activity was assigned to an agent.</summary>
    Start = 0,

    /// <summary>It succeeded.</summary>
    Success = 1,

    /// <summary>It failed for good.</summary>
    Failure = 2,

    /// <summary>It succeeded or failed.</summary>
    End = 3,
}
