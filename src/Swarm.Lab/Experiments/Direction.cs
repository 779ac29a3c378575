namespace Swarm.Lab.Experiments;

/// <summary>Which traffic between a fault's agents and the others is affected.</summary>
internal enum Direction
{
    Both,

    /// <summary>What they send.</summary>
    Out,

    /// <summary>What they receive.</summary>
    In,
}
