namespace Swarm.Core.Views;

/// <summary>
/// The capabilities of a temporary agent that another one launched as a batch job. Only the replay of a log of 0.5.0 or
/// earlier meets one.
/// </summary>
/// <param name="Plugins">The names of its plugins.</param>
/// <param name="Resources">The total resources available to its runs.</param>
/// <param name="LifetimeMicros">Its lifetime.</param>
public sealed record PilotOffer(IReadOnlyList<string> Plugins, Resources Resources, long LifetimeMicros)
{
    /// <summary>The pilot's full capabilities, as if it started at broker time 0.</summary>
    /// <param name="launcher">The capabilities of the agent that launches it.</param>
    public Capabilities From(Capabilities launcher) => launcher with
    {
        Plugins = Plugins,
        ClusterPlugins = [],
        Aliases = [],
        Resources = Resources,
        EndsMicros = LifetimeMicros,
        Pilots = null,
        Workers = null,
    };
}
