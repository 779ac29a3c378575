using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.State.Overlay;
using Swarm.Core.Topology;
using Swarm.Core.Views;
using Swarm.Model;
using Swarm.Overlay.Builders;
using Swarm.Simulation;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

/// <summary>On any rings, a broadcast reaches each member once, by the shortest path.</summary>
public sealed class RingMapTests
{
    [Fact]
    public void Each_member_receives_a_broadcast_once_by_the_shortest_path() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Matrices.Cases(40).ToArbitrary(), one =>
        {
            (LatencyMatrix latencies, int rings, ulong seed) = one;
            RingSet drawn = RingMixBuilder.Draw(latencies, rings, 1, new Rng(seed));
            RingMap map = RingMap.Of(View(latencies.Count), RingProposal.Of(1, drawn, latencies, 1));
            int origin = (int)(seed % (ulong)latencies.Count);

            Dictionary<int, int> received = [];
            Queue<(int Node, int After)> open = new([(origin, 0)]);
            while (open.TryDequeue(out (int Node, int After) next))
            {
                received.Add(next.Node, next.After);
                foreach (int node in map.NextHops(origin, next.Node))
                {
                    open.Enqueue((node, next.After + latencies[next.Node, node] + RingMap.HopMicros));
                }
            }

            LatencyMatrix times = new(latencies.Count, (a, b) => latencies[a, b] + RingMap.HopMicros);
            Assert.Equal(
                drawn.ToGraph(times).DistancesFrom(origin),
                received.OrderBy(member => member.Key).Select(member => member.Value));
        }));

    private static MemberView View(int count) => MemberView.Of(
        1,
        Enumerable.Range(0, count).Select(i => AgentId.Parse($"m{i:000}")).Select(agent => new Member(
            new MemberKey(agent, new Incarnation(1)),
            FakeSignatures.KeyOf(agent),
            "x:1",
            new Capabilities([], [], [], Resources.OneCore, 1000))),
        []);
}
