using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// What has ended is not done again for want of telling: an agent that could write to the log has told it in time.
/// </summary>
internal static class NoLostResult
{
    // An append that nobody answered, and the one after it.
    private const long AftermathMicros = 5_000_000;

    /// <summary>Looks at the runs that an entry takes back.</summary>
    internal static string? Check(IReadOnlyList<AgentEvent> news, SimWorld world)
    {
        foreach (CampaignChange change in news.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change))
        {
            if (change.Code == ErrorCode.NoProgress
                && world.Runs.Ended.TryGetValue(
                    (new ActivityId(change.Campaign, change.Activity), change.Attempt),
                    out (SimProcess Process, long At) ended)
                && world.Clock.Now - ended.At > AftermathMicros && CouldTell(ended.Process, world))
            {
                return $"attempt {change.Attempt} of {change.Campaign}/{change.Activity} is taken back, which ended at "
                    + $"{ended.Process.Self} {(world.Clock.Now - ended.At) / 1_000_000} s ago";
            }
        }

        return null;
    }

    private static bool CouldTell(SimProcess process, SimWorld world) =>
        process.IsUp && !process.Agent.IsLiar && process.Agent.Mutes == 0
        && !world.Pool.Trouble.IsRecent(world.Clock.Now, AftermathMicros)
        && !process.Agent.Trouble.IsRecent(world.Clock.Now, AftermathMicros) && !process.Agent.IsDoubled;
}
