using Swarm.Core.Messages;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks that no agent claims the loss of a member that is up and reachable, not even after a pause of its own.
/// </summary>
internal static class NoFalseClaim
{
    /// <summary>Checks an applied entry.</summary>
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

            // A process that has not joined yet because of a broker outage sends no messages.
            if (agent.IsUp && agent.Process!.Self != default && !author.IsLiar
                && !NoFalseKill.IsDoubled(author, world) && !NoFalseKill.IsTroubled(agent, world)
                && !NoFalseKill.IsTroubled(author, agent, world) && !NoFalseKill.IsTroubled(agent, author, world))
            {
                return $"{author.Id} claims that {absent} is lost, but it is up and reachable";
            }
        }

        return null;
    }
}
