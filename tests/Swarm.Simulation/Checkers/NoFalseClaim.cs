using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Nobody claims that a member is lost which is up and whom it can hear: a process that stood still itself blames no
/// other for that.
/// </summary>
internal static class NoFalseClaim
{
    /// <summary>Looks at an entry that stands.</summary>
    internal static string? Check(AgentInput.LogEntryRead entry, SimWorld world)
    {
        if (entry.Event is not LogEntry.LossClaimed claimed)
        {
            return null;
        }

        SimAgent author = world.Agents.First(agent => agent.Id == entry.Author);
        foreach (AgentId absent in claimed.Absent)
        {
            SimAgent agent = world.Agents.First(known => known.Id == absent);

            // A process that has not joined yet, because the broker was away, speaks to nobody.
            if (agent.IsUp && agent.Process!.Self != default && !author.IsLiar
                && !NoFalseKill.IsDoubled(author, world) && !NoFalseKill.IsTroubled(agent, world)
                && !NoFalseKill.IsTroubled(author, agent, world) && !NoFalseKill.IsTroubled(agent, author, world))
            {
                return $"{author.Id} claims that {absent} is lost, which is up and can be heard";
            }
        }

        return null;
    }
}
