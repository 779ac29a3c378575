using Swarm.Core.Primitives;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Checkers;

/// <summary>A member that is up and can be heard by so many that they cannot be outvoted is not cut out.</summary>
internal static class NoFalseKill
{
    // Three seconds of silence, and as long as an append may be on its way.
    private const long AftermathMicros = 12_000_000;

    /// <summary>Looks at those whom a view leaves out.</summary>
    internal static string? Check(IReadOnlyList<(MemberKey Member, int Members)> cuts, SimWorld world)
    {
        foreach ((MemberKey member, int members) in cuts)
        {
            SimAgent agent = world.Agents.First(known => known.Id == member.Agent);
            bool isUp = agent.Processes.Any(process => process.IsUp && process.Self == member);
            int unheard = world.Agents.Count(peer => IsTroubled(agent, peer, world));
            if (isUp && !IsTroubled(agent, world)
                && unheard < AgreementChecker.QuorumOf(members))
            {
                return $"{member} was cut out, though it was up and heard";
            }
        }

        return null;
    }

    /// <summary>Whether others may rightly take an agent for lost, or might have until lately.</summary>
    internal static bool IsTroubled(SimAgent agent, SimWorld world) =>
        agent.Trouble.IsRecent(world.Clock.Now, AftermathMicros) || IsDoubled(agent, world)
        || IsDeafened(agent, world);

    // Whoever hears little of most others says nothing, so that it is missed.
    private static bool IsDeafened(SimAgent agent, SimWorld world) =>
        world.Agents.Count(peer => peer != agent && IsTroubled(peer, agent, world)) * 2 > world.Agents.Count - 1;

    /// <summary>Whether an older process of an agent goes on, or did until lately: it hears nothing.</summary>
    internal static bool IsDoubled(SimAgent agent, SimWorld world) =>
        agent.IsDoubled || world.Clock.Now - agent.DoubledAt < AftermathMicros;

    /// <summary>Whether what one agent says may not have reached another until lately.</summary>
    internal static bool IsTroubled(SimAgent agent, SimAgent peer, SimWorld world) =>
        world.Network.Link(agent.Index, peer.Index).Trouble.IsRecent(world.Clock.Now, AftermathMicros);
}
