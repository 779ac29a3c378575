using Swarm.Core.Messages;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>
/// Checks that no agent claims the loss of a member that is up and reachable, not even after a pause of its own.
/// </summary>
internal static class LossClaimChecker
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
            if (agent.IsUp && agent.Process!.Self != default && !author.IsByzantine
                && !RemovalChecker.HasZombie(author, world) && !RemovalChecker.IsFaulted(agent, world)
                && !RemovalChecker.IsFaulted(author, agent, world) && !RemovalChecker.IsFaulted(agent, author, world))
            {
                return $"{author.Id} claims that {absent} is lost, but it is up and reachable";
            }
        }

        return null;
    }
}
