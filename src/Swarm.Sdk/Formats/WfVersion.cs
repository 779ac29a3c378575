namespace Swarm.Sdk.Formats;

/// <summary>The versions of WfFormat that are read and written.</summary>
public enum WfVersion
{
    /// <summary>1.4: one list of tasks with everything in it; tasks refer to each other by name.</summary>
    V14,

    /// <summary>1.5: specification and execution are separate sections; tasks refer to each other by id.</summary>
    V15,
}
