namespace Swarm.Model;

/// <summary>
/// The folders that a reference can begin with. A folder may be defined in terms of an earlier one, but not of a later
/// one.
/// </summary>
public enum NamedFolder
{
    /// <summary>
    /// <c>@agentdir</c>: the campaign's own folder below the root of the agent that runs the activity.
    /// </summary>
    AgentDir = 0,

    /// <summary><c>@workingdir</c>: where the activity runs. The default is <c>@agentdir/ACTIVITY</c>.</summary>
    WorkingDir = 1,

    /// <summary><c>@outputdir</c>: where the activity writes its outputs. The default is <c>@workingdir</c>.</summary>
    OutputDir = 2,
}
