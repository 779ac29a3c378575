namespace Swarm.Lab.Experiments;

/// <summary>Which agents share a log.</summary>
internal enum StateScope
{
    /// <summary>All agents form one swarm.</summary>
    Shared,

    /// <summary>The agents of each site form a swarm, and all pairs of sites are linked.</summary>
    Local,
}
