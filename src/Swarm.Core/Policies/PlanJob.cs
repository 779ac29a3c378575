namespace Swarm.Core.Policies;

/// <summary>A waiting activity, as the planner sees it. Times are in microseconds.</summary>
/// <param name="Needs">Its resources.</param>
/// <param name="Micros">Its run time at speed 1.</param>
/// <param name="Agents">The indexes of the agents that can run it; not empty.</param>
internal sealed record PlanJob(Resources Needs, long Micros, int[] Agents)
{
    /// <summary>The longest path from its end to the end of its campaign.</summary>
    internal long TailMicros { get; init; }

    /// <summary>How long it has waited.</summary>
    internal long WaitedMicros { get; init; }

    /// <summary>A number from 0 for its owner.</summary>
    internal int Owner { get; init; }

    /// <summary>Its campaign's priority and its own. They order one owner's jobs before any objective does.</summary>
    internal (long Campaign, int Activity) Priority { get; init; }
}
