using Swarm.Simulation.World;

namespace Swarm.Simulation.Membership;

/// <summary>
/// Starts all agents within two seconds, then applies a fault to some. The rest must remove those and no others.
/// </summary>
/// <param name="seed">The random seed.</param>
/// <param name="agents">The number of agents.</param>
/// <param name="trace">Receives the transcript; may be null.</param>
public sealed class MembershipRun(ulong seed, int agents, Action<string>? trace = null)
{
    private const long SettledMicros = 15_000_000;
    private const long AfterMicros = 120_000_000;
    private const long FlipMicros = 20_000_000;
    private const int MostPermille = 800;

    private readonly IdleSwarm _swarm = new(seed, agents, trace);

    /// <summary>The fault to apply.</summary>
    public required MembershipFault Fault { get; init; }

    /// <summary>The number of faulty agents.</summary>
    public required int FaultyCount { get; init; }

    private SimWorld World => _swarm.World;

    /// <summary>Runs the simulation.</summary>
    /// <exception cref="SimulationException">
    /// An invariant was violated, or the faulty members were not removed.
    /// </exception>
    public MembershipFigures Run()
    {
        World.Begin();
        _swarm.Gather(agents);
        long joinedMicros = World.Clock.Now;
        int sizes = _swarm.Views.Select(view => view.View.Members.Count).Distinct().Count();
        _swarm.Rest(SettledMicros);

        SimAgent[] faulty =
            [.. World.Agents.Where(agent => agent.Index % (agents / FaultyCount) == 1).Take(FaultyCount)];
        int views = _swarm.Views.Count;
        long faultAt = World.Clock.Now;
        foreach (SimAgent agent in faulty)
        {
            ApplyFault(agent);
        }

        _swarm.Until($"is rid of {Fault}", () => !faulty.Any(
            agent => _swarm.Views[^1].View.Find(agent.Id) is not null));
        long outAt = World.Clock.Now;
        int viewsUntilOut = _swarm.Views.Count;
        _swarm.Rest(AfterMicros);
        return new MembershipFigures(
            joinedMicros,
            sizes,
            outAt - faultAt,
            viewsUntilOut - views,
            _swarm.Views.Count - viewsUntilOut,
            World.Monitor.Times.Cuts.Count(cut => !faulty.Any(agent => agent.Id == cut.Agent)));
    }

    private void ApplyFault(SimAgent agent)
    {
        agent.Faults.Begin(World.Clock.Now);
        switch (Fault)
        {
            case MembershipFault.Death:
                World.TakeDown(agent);
                break;
            case MembershipFault.PartialSendLoss:
                ForEach(agent, peer => World.Network.Link(agent.Index, peer).LossPermille += MostPermille);
                break;
            case MembershipFault.PartialReceiveLoss:
                ForEach(agent, peer => World.Network.Link(peer, agent.Index).LossPermille += MostPermille);
                break;
            case MembershipFault.ReceiveLoss:
                ForEach(agent, peer => World.Network.Link(peer, agent.Index).Cut(1, World.Clock.Now));
                break;
            case MembershipFault.FlipFlop:
                Flip(agent, 1);
                break;
            default:
                Cut(agent, 1);
                break;
        }
    }

    private void Flip(SimAgent agent, int cuts)
    {
        Cut(agent, cuts);
        World.Clock.After(FlipMicros, () => Flip(agent, -cuts));
    }

    private void Cut(SimAgent agent, int cuts) =>
        ForEach(agent, peer => World.Network.Link(agent.Index, peer).Cut(cuts, World.Clock.Now));

    private void ForEach(SimAgent agent, Action<int> change)
    {
        foreach (SimAgent peer in World.Agents.Where(peer => peer != agent))
        {
            change(peer.Index);
        }
    }
}
