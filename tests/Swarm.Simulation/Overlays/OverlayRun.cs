using Swarm.Core.Local.Overlay;
using Swarm.Core.Messages;
using Swarm.Core.Queries;
using Swarm.Core.State.Overlay;
using Swarm.Core.Topology;
using Swarm.Simulation.Byzantine;
using Swarm.Simulation.Checkers;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Overlays;

/// <summary>Forms a swarm at the 17 FABRIC sites, lets it agree on rings, and gossips over them.</summary>
/// <param name="seed">The random seed.</param>
/// <param name="agents">The number of agents.</param>
public sealed class OverlayRun(ulong seed, int agents)
{
    private const long MinuteMicros = 60_000_000;
    private const long BroadcastMicros = 3_000_000;

    private readonly IdleSwarm _swarm = new(seed, agents);

    /// <summary>How many of the three proposers die when the search begins.</summary>
    public int DeadProposers { get; init; }

    /// <summary>The index of the agent that reports false latencies; negative for none.</summary>
    public int ByzantineAgent { get; init; } = -1;

    /// <summary>The defect in the first proposer's rings; empty for none.</summary>
    public string RingDefect { get; init; } = "";

    /// <summary>How many agents die after the first rings are installed.</summary>
    public int Deaths { get; init; }

    /// <summary>How many agents join after the first rings are installed.</summary>
    public int Joins { get; init; }

    /// <summary>Whether to stop once rings are installed, without measuring traffic or gossip.</summary>
    public bool IsBrief { get; init; }

    private SimWorld World => _swarm.World;

    private OverlayChecker Checker => World.Monitor.Overlay;

    private IEnumerable<SimProcess> Living => _swarm.Living;

    /// <summary>Runs the simulation.</summary>
    /// <exception cref="SimulationException">An invariant was violated, or agreement timed out.</exception>
    public OverlayFigures Run()
    {
        Checker.CountsBytes = true;
        if (ByzantineAgent >= 0)
        {
            MakeByzantine(World.Agents[ByzantineAgent], new FalseLatencies());
        }

        SimAgent[] late = [.. Some(Joins)];
        _swarm.TakeDown(late);
        World.Begin();
        long epoch = _swarm.Gather(agents - Joins);
        long completeAt = World.Clock.Now;
        OverlayFigures figures = Agree(epoch, completeAt);
        if (Deaths > 0)
        {
            _swarm.TakeDown(Some(Deaths));
            epoch = _swarm.Gather(agents - Deaths);
            return Agree(epoch, World.Clock.Now);
        }

        if (Joins > 0)
        {
            Array.ForEach(late, World.BringBack);
            epoch = _swarm.Gather(agents);
            return Agree(epoch, World.Clock.Now);
        }

        if (IsBrief)
        {
            return figures;
        }

        _swarm.Rest(Math.Max(0, completeAt + MinuteMicros - World.Clock.Now));
        RingMap rings = Living.First().Core.Queries.Rings;
        bool isQuiet = DeadProposers == 0 && RingDefect.Length == 0;
        return figures with
        {
            BytesPerSecond = Checker.Bytes / agents * 1_000_000 / (World.Clock.Now - completeAt),
            ControlBytesPerSecond = Checker.ControlBytes / agents * 1_000_000 / (World.Clock.Now - completeAt),
            Broadcasts = isQuiet ? [.. Enumerable.Range(0, 5).Select(i => Broadcast(i * agents / 5, rings))] : [],
            Accusations = ConfirmedAccusations(),
        };
    }

    // False latencies are reported only once they have persisted.
    private (string Member, string Why)[] ConfirmedAccusations()
    {
        _swarm.Rest(ByzantineAgent >= 0 ? OverlayAgreement.ConfirmMicros : 0);
        return [.. Checker.Accusations];
    }

    private IEnumerable<SimAgent> Some(int count) =>
        World.Agents.Where(agent => agent.Index % (agents / Math.Max(1, count)) == 1).Take(count);

    private OverlayFigures Agree(long epoch, long completeAt)
    {
        CoreQueries queries = Living.First().Core.Queries;
        int carried = Measure(queries.Rings);
        SimAgent[] proposers =
        [
            .. RingState.CommitteeOf(queries.Swarm, queries.View).Members.Take(3)
                .Select(member => World.Agents.Single(agent => agent.Id == member.Agent)),
        ];
        if (RingDefect.Length > 0)
        {
            MakeByzantine(proposers[0], new FalseRings(RingDefect));
        }

        _swarm.Until("looks for rings", () => Checker.SearchedAt.ContainsKey(epoch));
        _swarm.TakeDown(proposers.Take(DeadProposers));
        _swarm.Until("agrees on rings", () => Living.All(process =>
            process.Core.Queries.Rings is { Generation: > 0, View: var view } && view.Epoch >= epoch));
        RingMap rings = Living.First().Core.Queries.Rings;
        long searchedAt = Checker.SearchedAt[epoch];
        return new OverlayFigures(
            agents,
            searchedAt - completeAt,
            Checker.HeldAt[(rings.View.Epoch, rings.Generation)] - searchedAt,
            rings.Installed!.Diameter,
            rings.Installed.Bound)
        {
            InitialMicros = carried,
            TrueMicros = Measure(rings),
            Accusations = [.. Checker.Accusations],
        };
    }

    // The diameter at true latencies, regardless of measurements.
    private int Measure(RingMap rings)
    {
        int[] sites =
        [
            .. rings.View.Members.Select(member => World.Agents.Single(agent => agent.Id == member.Agent))
                .Select(agent => World.Map.SiteOf(agent.Index)),
        ];
        LatencyMatrix map = new(sites.Length, (a, b) => (int)FabricSites.LatencyMicros(sites[a], sites[b]) + 50);
        return rings.Rings.ToGraph(map).Diameter().Latency;
    }

    private static void MakeByzantine(SimAgent agent, IByzantineBehaviour behaviour)
    {
        agent.IsByzantine = true;
        agent.Behaviours.Add(behaviour);
    }

    // A query for data that no agent has reaches every member.
    private (long TookMicros, long FarthestMicros) Broadcast(int origin, RingMap rings)
    {
        SimProcess process = World.Agents[origin].Process!;
        Checker.ReceivedAt.Clear();
        long began = World.Clock.Now;
        process.Post(new AgentInput.DataRequested(new DataRequest(1_000 + origin, Digest.Of([7]), null, 0)));
        _swarm.Rest(BroadcastMicros);
        if (Checker.ReceivedAt.Count != agents - 1)
        {
            throw World.Monitor.Violation(
                $"{Checker.ReceivedAt.Count} of {agents - 1} received the query of {process.Agent.Id}");
        }

        int[] distances = rings.ToGraph().DistancesFrom(rings.View.IndexOf(process.Agent.Id));
        return (Checker.ReceivedAt.Values.Max() - began, distances.Max());
    }
}
