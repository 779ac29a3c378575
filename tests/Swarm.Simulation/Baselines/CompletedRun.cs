using Swarm.Simulation.World;

namespace Swarm.Simulation.Baselines;

/// <summary>A completed run.</summary>
/// <param name="Activity">The activity.</param>
/// <param name="Agent">The agent that ran it.</param>
/// <param name="AtMicros">When it ended.</param>
internal readonly record struct CompletedRun(ActivityId Activity, SimAgent Agent, long AtMicros)
{
    /// <summary>How many activities were run to the end, and how many of them more than once.</summary>
    internal static (int Done, int Twice) Count(IEnumerable<CompletedRun> endings)
    {
        int[] times = [.. endings.CountBy(one => one.Activity).Select(one => one.Value)];
        return (times.Length, times.Count(count => count > 1));
    }
}
