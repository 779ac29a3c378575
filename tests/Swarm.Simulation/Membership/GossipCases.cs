using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation.Byzantine;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Membership;

/// <summary>Suspicions and view votes on the rings. The first agent is the root of their tree.</summary>
internal static class GossipCases
{
    private const long Second = 1_000_000;
    private const int Members = 30;

    /// <summary>A fifth of the agents die. Direct reports would take over 50 each.</summary>
    internal static void FewMessages(ulong seed)
    {
        const int Many = 80;
        MembershipScenario swarm = MembershipScenario.Formed(seed, Many);
        MembershipTraffic traffic = swarm.World.Traffic = new();
        swarm.Kill(1..17);
        swarm.RequireOneView(4 * Second);
        swarm.Require(traffic.Messages < 30 * Many, $"each agent sent {traffic.Messages / Many} messages");
    }

    /// <summary>The rings deliver nothing, and members are still removed and admitted.</summary>
    internal static void Dropped(ulong seed)
    {
        MembershipScenario swarm = MembershipScenario.Formed(seed, Members);
        NewsWithholder withholder = new();
        foreach (SimAgent agent in swarm.World.Agents)
        {
            agent.Behaviours.Add(withholder);
        }

        swarm.Kill(1..2);
        swarm.RequireOneView(6 * Second);
        swarm.Revive(1..2);
        swarm.RequireOneView(3 * Second);
        swarm.Require(withholder.Withheld.Count > 0, "nothing used the rings");
    }

    /// <summary>A member reports a healthy one in the names of all its observers.</summary>
    internal static void Forged(ulong seed)
    {
        MembershipScenario swarm = MembershipScenario.Formed(seed, Members);
        (SimProcess forger, SimAgent victim) = (swarm.World.Agents[0].Process!, swarm.World.Agents[1]);
        MemberView view = forger.Core.Queries.View;
        SignedSuspicion[] reports =
        [
            .. from observer in ObserversOf(victim, swarm.World)
               let report = new SignedSuspicion(observer.Process!.Self, 1, [victim.Id], default)
               let statement = Statement.Of(report, view.Epoch, forger.Core.Queries.Swarm)
               select report with { Signature = swarm.World.Signer.Sign(forger.Agent.Id, statement) },
        ];
        SendToAll(swarm.World, new PeerMessage.MembershipNews(view.Epoch, reports, []));
        swarm.RequireNoView(5 * Second);
    }

    /// <summary>The observers of a member suspect it briefly in turn. The root sends all that together.</summary>
    internal static void Replayed(ulong seed)
    {
        MembershipScenario swarm = MembershipScenario.Formed(seed, Members);
        (SimWorld world, NewsWithholder withholder) = (swarm.World, new());
        world.Agents[0].Behaviours.Add(withholder);
        foreach (SimAgent observer in ObserversOf(world.Agents[1], world))
        {
            world.Network.Link(1, observer.Index).Cuts++;
            swarm.Rest(3 * Second);
            world.Network.Link(1, observer.Index).Cuts--;
        }

        swarm.Rest(2 * Second);
        world.Agents[0].Behaviours.Clear();
        swarm.Require(withholder.Withheld.Count > 0, "nothing used the rings");
        withholder.Withheld.ForEach(news => SendToAll(world, news));
        swarm.RequireNoView(5 * Second);
    }

    /// <summary>A member has no path to one observer, so it does not hear that observer's reports.</summary>
    internal static void UnheardReport(ulong seed)
    {
        MembershipScenario swarm = MembershipScenario.Formed(seed, 100);
        int observer = ObserversOf(swarm.World.Agents[1], swarm.World)[^1].Index;
        swarm.World.Network.Link(1, observer).Cut(1, swarm.World.Clock.Now);
        swarm.World.Network.Link(observer, 1).Cut(1, swarm.World.Clock.Now);
        swarm.RequireNoView(10 * Second);
    }

    private static SimAgent[] ObserversOf(SimAgent subject, SimWorld world)
    {
        ObserverRings rings = new(subject.Process!.Core.Queries.View);
        return [.. world.Agents.Where(agent => rings.ObserversOf(subject.Id).Contains(agent.Id))];
    }

    private static void SendToAll(SimWorld world, PeerMessage message)
    {
        world.Agents[0].IsByzantine = true;
        foreach (SimAgent agent in world.Agents.Skip(1))
        {
            world.Send(world.Agents[0].Process!, new Effect.Send(agent.Id, message));
        }
    }
}
