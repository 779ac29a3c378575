namespace Swarm.Core.Membership;

/// <summary>
/// The capabilities of a pilot: a temporary agent that another agent launches when there is work for it.
/// </summary>
/// <param name="Plugins">The names of its plugins.</param>
/// <param name="Resources">The total resources available to its runs.</param>
/// <param name="LastsMicros">Its lifetime.</param>
public sealed record PilotOffer(IReadOnlyList<string> Plugins, Resources Resources, long LastsMicros)
{
    /// <summary>The pilot's full capabilities, as if it started at broker time 0.</summary>
    /// <param name="sender">The capabilities of the agent that launches it.</param>
    public Capabilities From(Capabilities sender) => sender with
    {
        Plugins = Plugins,
        Aliases = [],
        Resources = Resources,
        EndsMicros = LastsMicros,
        Pilots = null,
    };
}
