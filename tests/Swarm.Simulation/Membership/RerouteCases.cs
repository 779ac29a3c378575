using Swarm.Core.Messages;
using Swarm.Core.State.Overlay;
using Swarm.Simulation.Faults;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Membership;

/// <summary>Swarms in which some pairs cannot dial each other.</summary>
internal static class RerouteCases
{
    private const long Second = 1_000_000;

    /// <summary>A joiner that is heard and hears nothing is admitted only once it hears.</summary>
    internal static void DeafJoiner(ulong seed)
    {
        foreach (int members in (int[])[1, 2, 18])
        {
            MembershipScenario swarm = MembershipScenario.Formed(seed, members, joiners: 1);
            SimLink[] inbound = [.. Enumerable.Range(0, members).Select(one => swarm.World.Network.Link(one, members))];
            Array.ForEach(inbound, link => link.Cut(1, swarm.World.Clock.Now));
            swarm.Start(members..);
            swarm.RequireNoView(20 * Second);

            Array.ForEach(inbound, link => link.Cut(-1, swarm.World.Clock.Now));
            swarm.RequireOneView(2 * Second);
        }
    }

    /// <summary>A link breaks and heals, and then one that also carries the log.</summary>
    internal static void BrokenLink(ulong seed)
    {
        foreach (int members in (int[])[3, 4, 18])
        {
            MembershipScenario swarm = MembershipScenario.Formed(seed, members);
            foreach (int one in (int[])[1, 0])
            {
                new RoutedFaults.BrokenLink(swarm.World.Clock.Now, 15 * Second, one, 2).Plan(swarm.World);
                swarm.RequireNoView(20 * Second);
            }
        }
    }

    /// <summary>One agent after another can only dial out, until the last is the hub of all.</summary>
    internal static void Firewalls(ulong seed)
    {
        foreach (int members in (int[])[2, 3, 5])
        {
            MembershipScenario swarm = MembershipScenario.Formed(seed, members);
            for (int agent = 0; agent < members - 1; agent++)
            {
                new RoutedFaults.Firewall(0, 0, agent).Begin(swarm.World);
                swarm.RequireNoView(15 * Second);
            }
        }
    }

    /// <summary>An agent has links to two others. The one that forwards to the rest dies, and goes alone.</summary>
    internal static void DeadForwarder(ulong seed)
    {
        foreach (int members in (int[])[4, 12, 24])
        {
            MembershipScenario swarm = MembershipScenario.Formed(seed, members - 1, joiners: 1);
            int far = members - 1;
            RoutedFaults.BrokenLink[] links =
                [.. Enumerable.Range(0, far).Select(other => new RoutedFaults.BrokenLink(0, 0, far, other))];
            Array.ForEach([links[0], .. links[2..]], link => link.Begin(swarm.World));
            swarm.Rest(6 * Second);
            swarm.Start(far..);
            swarm.RequireOneView(3 * Second);
            links[2].End(swarm.World);
            swarm.RequireNoView(6 * Second);

            swarm.Kill(1..2);
            swarm.RequireOneView(7 * Second);
            swarm.RequireNoView(10 * Second);
        }
    }

    /// <summary>Each link of three agents breaks in turn while campaigns run, and no attempt is released.</summary>
    internal static void NoReruns(ulong seed)
    {
        RoutedFaults.BrokenLink[] faults =
            [new(6 * Second, 8 * Second, 1, 2), new(18 * Second, 8 * Second, 2, 0), new(30 * Second, 8 * Second, 0, 1)];
        RunCampaigns(seed, faults, isForwarding: true, change => change.Attempt.Number > 1);
    }

    /// <summary>Two of three members have no path to each other for a minute, and no result is made twice.</summary>
    internal static void NoPath(ulong seed)
    {
        HashSet<(CampaignId, int)> completed = [];
        RunCampaigns(
            seed, [new RoutedFaults.BrokenLink(6 * Second, 60 * Second, 1, 2)], isForwarding: false,
            change => change.State.IsFinal()
                && (change.State != ActivityState.Completed || !completed.Add((change.Campaign, change.Activity))));
    }

    /// <summary>A member that reaches only the log is removed, also from a swarm of two, and returns.</summary>
    internal static void OnlyTheLog(ulong seed)
    {
        foreach (int members in (int[])[2, 3])
        {
            MembershipScenario swarm = MembershipScenario.Formed(seed, members);
            swarm.Isolate(^1..);
            swarm.RequireOneView(15 * Second);
            swarm.RequireNoView(40 * Second);
            swarm.Reconnect(^1..);
            swarm.Settle();
        }
    }

    /// <summary>A third of the agents lose their links to each other, and the rings stop using those.</summary>
    internal static void RingRepair(ulong seed)
    {
        MembershipScenario swarm = MembershipScenario.Formed(seed, 24);
        SimAgent[] closed = [.. swarm.World.Agents.Skip(16)];
        Array.ForEach(closed, agent => new RoutedFaults.Firewall(0, 0, agent.Index).Begin(swarm.World));
        swarm.RequireNoView(25 * Second);

        RingMap rings = swarm.World.Agents[0].Process!.Core.Queries.Rings;
        int[] nodes = [.. closed.Select(agent => rings.View.IndexOf(agent.Id))];
        swarm.Require(!nodes.Any(node => rings.NeighboursOf(node).Overlaps(nodes)), "the rings use a broken link");
    }

    private static void RunCampaigns(
        ulong seed, IReadOnlyList<Fault> faults, bool isForwarding, Func<CampaignChange, bool> isWrong)
    {
        Simulator simulator = new(seed, new SimOptions
        {
            Scale = new SimScale(3, 3, 300, 300, 0),
            Plan = new FaultPlan(faults, faults[^1].EndMicros),
            DeadAfterMicros = 2_500_000,
            IsUserSteady = true,
        });
        simulator.World.Network.Routes.IsForwarding = isForwarding;
        simulator.World.Monitor.OnEntry = (_, events) =>
        {
            if (events.OfType<AgentEvent.CampaignChanged>().FirstOrDefault(seen => isWrong(seen.Change)) is { } wrong)
            {
                throw simulator.World.Monitor.Violation($"work is repeated or lost: {wrong.Change}");
            }
        };
        simulator.Run();
    }
}
