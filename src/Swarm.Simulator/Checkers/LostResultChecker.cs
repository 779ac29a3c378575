using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>Checks that a finished attempt is not revoked if its agent could have appended the result.</summary>
internal static class LostResultChecker
{
    // Time for one unacknowledged append and its retry.
    private const long AftermathMicros = 5_000_000;

    /// <summary>Checks the attempts that an entry revokes.</summary>
    internal static string? Check(IReadOnlyList<AgentEvent> events, SimWorld world)
    {
        foreach (CampaignChange change in events.OfType<AgentEvent.CampaignChanged>().Select(seen => seen.Change))
        {
            if (change.Code == ErrorCode.NoProgress
                && world.Runs.Ended.TryGetValue(
                    (new ActivityId(change.Campaign, change.Activity), change.Attempt),
                    out (SimProcess Process, long At) ended)
                && world.Clock.Now - ended.At > AftermathMicros && CouldReport(ended.Process, world))
            {
                return $"attempt {change.Attempt} of {change.Campaign}/{change.Activity} is revoked, but it ended at "
                    + $"{ended.Process.Self} {(world.Clock.Now - ended.At) / 1_000_000} s ago";
            }
        }

        return null;
    }

    private static bool CouldReport(SimProcess process, SimWorld world) =>
        process.IsUp && !process.Agent.IsByzantine && process.Agent.Mutes == 0
        && !world.EventLog.Faults.IsRecent(world.Clock.Now, AftermathMicros)
        && !process.Agent.Faults.IsRecent(world.Clock.Now, AftermathMicros) && !process.Agent.HasZombie;
}
