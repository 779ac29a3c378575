namespace Swarm.Core.Policies;

/// <summary>An agent, as the planner sees it.</summary>
/// <param name="Offered">Its resources.</param>
/// <param name="SpeedPermille">Its speed; 1000 is the reference.</param>
/// <param name="Runs">What its open attempts hold, and for how many more microseconds.</param>
internal sealed record PlanAgent(
    Resources Offered, int SpeedPermille, IReadOnlyList<(Resources Needs, long Micros)> Runs);
