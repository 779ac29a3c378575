using Swarm.Core.Primitives;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Checkers;

/// <summary>Checks that a live member is not removed unless a quorum cannot reach it.</summary>
internal static class RemovalChecker
{
    // Three seconds of silence plus the longest delay of an append.
    private const long AftermathMicros = 12_000_000;

    /// <summary>Checks the members that a view removes.</summary>
    internal static string? Check(IReadOnlyList<(MemberKey Member, int Members)> cuts, SimWorld world)
    {
        foreach ((MemberKey member, int members) in cuts)
        {
            SimAgent agent = world.Agents.First(known => known.Id == member.Agent);
            bool isUp = agent.Processes.Any(process => process.IsUp && process.Self == member);
            int unreachable = world.Agents.Count(peer => IsFaulted(agent, peer, world));
            if (isUp && !IsFaulted(agent, world)
                && unreachable < AgreementChecker.QuorumOf(members))
            {
                return $"{member} was removed although it was up and reachable";
            }
        }

        return null;
    }

    /// <summary>Whether a current or recent fault justifies treating the agent as lost.</summary>
    internal static bool IsFaulted(SimAgent agent, SimWorld world) =>
        agent.Faults.IsRecent(world.Clock.Now, AftermathMicros) || HasZombie(agent, world)
        || HasInboundLoss(agent, world);

    // An agent that receives little from most peers stops sending, so that it is removed.
    private static bool HasInboundLoss(SimAgent agent, SimWorld world) =>
        world.Agents.Count(peer => peer != agent && IsFaulted(peer, agent, world)) * 2 > world.Agents.Count - 1;

    /// <summary>
    /// Whether an older process of the agent is running or recently was. Such a process receives nothing.
    /// </summary>
    internal static bool HasZombie(SimAgent agent, SimWorld world) =>
        agent.HasZombie || world.Clock.Now - agent.ZombieEndedAt < AftermathMicros;

    /// <summary>Whether messages from the agent to the peer may recently have been lost.</summary>
    internal static bool IsFaulted(SimAgent agent, SimAgent peer, SimWorld world) =>
        world.Network.Link(agent.Index, peer.Index).Faults.IsRecent(world.Clock.Now, AftermathMicros);
}
