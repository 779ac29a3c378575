namespace Swarm.Simulation.World;

/// <summary>The path from one agent to another that it cannot, or recently could not, dial.</summary>
internal sealed class SimRoute(int from, int to)
{
    /// <summary>The agents on the path, with both ends; null if there is no path.</summary>
    internal int[]? Hops { get; set; } = [from, to];

    /// <summary>Whether it is the sender's own connection to the target, neither reversed nor relayed.</summary>
    internal bool IsDialed { get; set; } = true;

    /// <summary>When it stopped working; null while it works.</summary>
    internal long? BrokenAt { get; set; }

    /// <summary>When the sender chooses a path again; null if it has no reason to.</summary>
    internal long? MovesAt { get; set; }
}
