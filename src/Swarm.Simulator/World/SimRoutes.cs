using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Simulation.World;

/// <summary>
/// A model of the agents' routing, for the pairs that cannot dial each other. A path that breaks loses everything for
/// a few seconds, and is then replaced by a reversed connection or by the shortest path through running agents. The
/// connection to the log follows the path to the first agent. Partitions are not routed around.
/// </summary>
internal sealed class SimRoutes(SimWorld world, Rng rng)
{
    private const long PollMicros = 100_000;
    private const long LogMoveMicros = 5_000_000;

    private readonly SortedDictionary<(int From, int To), SimRoute> _routes = [];

    /// <summary>Whether agents forward for each other.</summary>
    internal bool IsForwarding { get; set; } = true;

    /// <summary>The route of a pair; null if it was never blocked.</summary>
    internal SimRoute? Find(int from, int to) => _routes.GetValueOrDefault((from, to));

    /// <summary>Adds or removes a fault that ends and prevents the connections that one agent dials.</summary>
    internal void Block(int from, int to, int blocks)
    {
        if (_routes.Count == 0)
        {
            world.Clock.After(0, Poll);
        }

        world.Network.Link(from, to).Blocks += blocks;
        _routes.TryAdd((from, to), new SimRoute(from, to));
    }

    /// <summary>Whether a route delivers now.</summary>
    internal bool Works(SimRoute route) => route.Hops is { } hops
        && (route.IsDialed ? CanDial(hops[0], hops[1])
            : hops.Zip(hops.Skip(1)).All(hop => IsLinked(hop.First, hop.Second)) && hops[1..^1].All(Forwards));

    /// <summary>Tells a new process its paths.</summary>
    internal void OnStarted(SimProcess process)
    {
        foreach (((int from, int to), SimRoute route) in _routes.Where(one => one.Key.From == process.Agent.Index))
        {
            Announce(from, to, route);
        }
    }

    private bool CanDial(int from, int to) => world.Network.Link(from, to).Blocks == 0;

    private bool IsLinked(int one, int other) =>
        (CanDial(one, other) || CanDial(other, one))
        && world.Network.Link(one, other).Cuts + world.Network.Link(other, one).Cuts == 0;

    private bool Forwards(int agent) => IsForwarding
        && world.Agents[agent].Process is { IsUp: true } process && process.PausedUntil <= world.Clock.Now;

    private void Poll()
    {
        Dictionary<int, int[]> trees = [];
        foreach (((int from, int to), SimRoute route) in _routes)
        {
            if (route.MovesAt <= world.Clock.Now)
            {
                Move(from, to, route, trees);
            }

            bool works = Works(route);
            if (works == route.BrokenAt.HasValue)
            {
                SetBroken(from, to, route, !works);
            }

            if (!works || route.IsDialed != CanDial(from, to) || (route.Hops!.Length > 2 && IsLinked(from, to)))
            {
                // A forwarder may first have to move its own connection.
                route.MovesAt ??= world.Clock.Now
                    + (route.Hops is [_, _] ? 2_000_000 + rng.Below(400_000) : 1_500_000 + rng.Below(2_000_000));
            }
        }

        world.Clock.After(PollMicros, Poll);
    }

    private void Move(int from, int to, SimRoute route, Dictionary<int, int[]> trees)
    {
        int[]? before = route.Hops;
        (route.MovesAt, route.IsDialed) = (null, CanDial(from, to));
        route.Hops = route.IsDialed || IsLinked(from, to) ? [from, to]
            : PathIn(trees[from] = trees.GetValueOrDefault(from) ?? ShortestPaths(from), from, to);
        world.Map.ExtraBrokerMicros[from] += to == 0 ? DetourMicros(route.Hops) - DetourMicros(before) : 0;
        if (!(before ?? []).SequenceEqual(route.Hops ?? []))
        {
            Announce(from, to, route);
        }
    }

    private void Announce(int from, int to, SimRoute route) => world.Agents[from].Process?.Post(
        new AgentInput.PathChanged(
            world.Agents[to].Id, route.Hops?[1..^1].Select(hop => world.Agents[hop].Id).ToArray()));

    private void SetBroken(int from, int to, SimRoute route, bool isBroken)
    {
        (SimAgent agent, long now) = (world.Agents[from], world.Clock.Now);
        FaultWindow faults = world.Network.Link(from, to).Faults;
        if (isBroken)
        {
            route.BrokenAt = now;
            faults.Begin(now);
            if (to == 0)
            {
                agent.BrokerCuts++;
                agent.Faults.Begin(now);
            }

            return;
        }

        if (to == 0)
        {
            world.Clock.After(route.BrokenAt!.Value + LogMoveMicros - now, () =>
            {
                agent.BrokerCuts--;
                agent.Faults.End(world.Clock.Now);
                world.ResumeReading();
            });
        }

        (route.BrokenAt, route.MovesAt) = (null, null);
        faults.End(now);
    }

    private long DetourMicros(int[]? hops) => hops is null ? 0
        : hops.Zip(hops.Skip(1), world.Map.LeastMicros).Sum() - world.Map.LeastMicros(hops[0], hops[^1]);

    private static int[]? PathIn(int[] previous, int from, int to) =>
        to == from ? [from] : previous[to] < 0 ? null : [.. PathIn(previous, from, previous[to])!, to];

    // Each agent's predecessor by Dijkstra's algorithm; -1 if it cannot be reached.
    private int[] ShortestPaths(int source)
    {
        int[] previous = [.. world.Agents.Select(_ => -1)];
        long[] distances = [.. world.Agents.Select(agent => agent.Index == source ? 0 : long.MaxValue)];
        PriorityQueue<int, long> open = new([(source, 0)]);
        while (open.TryDequeue(out int node, out long micros))
        {
            bool isPassable = micros == distances[node] && (node == source || Forwards(node));
            for (int next = 0; isPassable && next < previous.Length; next++)
            {
                long through = micros + world.Map.LeastMicros(node, next);
                if (through < distances[next] && IsLinked(node, next))
                {
                    (distances[next], previous[next]) = (through, node);
                    open.Enqueue(next, through);
                }
            }
        }

        return previous;
    }
}
