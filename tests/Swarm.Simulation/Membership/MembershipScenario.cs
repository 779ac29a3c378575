using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Membership;

/// <summary>
/// A scripted sequence of joins and failures. After each step, the participating agents must agree on a view of exactly
/// their newest processes.
/// </summary>
/// <param name="seed">The random seed.</param>
/// <param name="agents">The number of agents. They are addressed by index, and the first is the founder.</param>
public sealed class MembershipScenario(ulong seed, int agents)
{
    private readonly IdleSwarm _swarm = new(seed, agents);
    private readonly SortedDictionary<AgentId, SimAgent> _present = [];
    private int _views;

    /// <summary>How long the last <see cref="Settle"/> took.</summary>
    public long TookMicros { get; private set; }

    /// <summary>The part of that time after the newest view was appended.</summary>
    public long SpreadMicros { get; private set; }

    /// <summary>The number of join requests in the log.</summary>
    public int JoinRequests => World.EventLog.Entries.Count(entry => entry.Event is LogEntry.Joining);

    /// <summary>The number of loss claims in the log.</summary>
    public int LossClaims => World.EventLog.Entries.Count(entry => entry.Event is LogEntry.LossClaimed);

    internal SimWorld World => _swarm.World;

    /// <summary>Starts the first agents, and waits until they are members and have agreed on rings.</summary>
    internal static MembershipScenario Formed(ulong seed, int members, int joiners = 0)
    {
        MembershipScenario scenario = new(seed, members + joiners);
        scenario.Start(..members);
        scenario.Settle();
        scenario.Rest(7_000_000);
        return scenario;
    }

    /// <exception cref="SimulationException">The condition does not hold.</exception>
    internal void Require(bool condition, string otherwise)
    {
        if (!condition)
        {
            throw World.Monitor.Violation(otherwise);
        }
    }

    /// <summary>Requires that the view stays as it is for some time.</summary>
    internal void RequireNoView(long micros)
    {
        Rest(micros);
        Require(_swarm.Views.Count == _views, $"{_swarm.Views.Count - _views} needless views were installed");
    }

    /// <summary>Requires that one view settles the membership in time.</summary>
    internal void RequireOneView(long withinMicros)
    {
        int views = Settle();
        Require(views == 1 && TookMicros <= withinMicros, $"it took {views} views and {TookMicros / 1000} ms");
    }

    /// <summary>Starts agents, all in one moment.</summary>
    public void Start(Range which)
    {
        foreach (SimAgent agent in World.Agents.Take(which))
        {
            World.Start(agent);
            _present.Add(agent.Id, agent);
        }
    }

    /// <summary>Starts an agent that is cut off from some members. It does not count as a participant.</summary>
    public void StartPartlyReachable(int which, Range unreachable)
    {
        SimAgent joiner = World.Agents[which];
        joiner.Faults.Begin(World.Clock.Now);
        foreach (SimAgent peer in World.Agents.Take(unreachable))
        {
            World.Network.Link(joiner.Index, peer.Index).Cut(1, World.Clock.Now);
            World.Network.Link(peer.Index, joiner.Index).Cut(1, World.Clock.Now);
        }

        World.Start(joiner);
    }

    /// <summary>Kills agents, all in one moment.</summary>
    public void Kill(Range which)
    {
        foreach (SimAgent agent in World.Agents.Take(which))
        {
            World.TakeDown(agent);
            _present.Remove(agent.Id);
        }
    }

    /// <summary>Starts agents again that were killed.</summary>
    public void Revive(Range which)
    {
        foreach (SimAgent agent in World.Agents.Take(which))
        {
            World.BringBack(agent);
            _present.Add(agent.Id, agent);
        }
    }

    /// <summary>Makes agents leave gracefully.</summary>
    public void Leave(Range which)
    {
        foreach (SimAgent agent in World.Agents.Take(which))
        {
            // Prevents a restart when it exits.
            agent.Downs++;
            agent.Process!.Post(new AgentInput.Operator(OperatorCommand.Leave));
            _present.Remove(agent.Id);
        }
    }

    /// <summary>Kills leaving agents, whether or not a view has removed them.</summary>
    public void End(Range which)
    {
        foreach (SimAgent agent in World.Agents.Take(which))
        {
            agent.Processes.ForEach(process => process.Kill());
        }
    }

    /// <summary>Drops all outgoing peer messages of these agents.</summary>
    public void BlockOutgoing(Range which) => Cut(which, outgoing: 1, incoming: 0);

    /// <summary>Undoes <see cref="BlockOutgoing"/>.</summary>
    public void UnblockOutgoing(Range which) => Cut(which, outgoing: -1, incoming: 0);

    /// <summary>Drops all incoming peer messages of these agents.</summary>
    public void BlockIncoming(Range which) => Cut(which, outgoing: 0, incoming: 1);

    /// <summary>Cuts these agents off from all peers, but not from the broker.</summary>
    public void Isolate(Range which) => Cut(which, outgoing: 1, incoming: 1);

    /// <summary>Undoes <see cref="Isolate"/>.</summary>
    public void Reconnect(Range which) => Cut(which, outgoing: -1, incoming: -1);

    /// <summary>Makes this share of appends, in permille, end with an unknown outcome.</summary>
    public void LoseAcknowledgements(int permille) => World.EventLog.UnknownPermille = permille;

    /// <summary>Advances virtual time.</summary>
    /// <exception cref="SimulationException">An invariant was violated.</exception>
    public void Rest(long micros) => _swarm.Rest(micros);

    /// <summary>Waits until all participants agree on the members.</summary>
    /// <returns>The number of views that the founder used since the last call.</returns>
    /// <exception cref="SimulationException">An invariant was violated, or five minutes passed.</exception>
    public int Settle()
    {
        long began = World.Clock.Now;
        _swarm.Until($"agrees on {_present.Count} members", IsAgreed);
        TookMicros = World.Clock.Now - began;
        AgentInput.LogEntryRead? installed = World.EventLog.Entries.LastOrDefault(
            entry => entry.Event is LogEntry.ViewInstalled);
        SpreadMicros = installed is null ? 0 : World.Clock.Now - SimEventLog.TimeOf(installed);
        (int before, _views) = (_views, _swarm.Views.Count);
        return _views - before;
    }

    private bool IsAgreed()
    {
        MemberKey[] here = [.. _present.Values.Select(agent => agent.Process!.Self)];
        return _present.Values.All(agent => agent.IsUp && agent.Process!.Core.Queries.View.Members is var members
            && members.Count == here.Length && members.Select(member => member.Key).SequenceEqual(here));
    }

    private void Cut(Range which, int outgoing, int incoming)
    {
        SimAgent[] chosen = [.. World.Agents.Take(which)];
        foreach (SimAgent agent in chosen)
        {
            if (outgoing + incoming > 0)
            {
                agent.Faults.Begin(World.Clock.Now);
                _present.Remove(agent.Id);
            }
            else
            {
                agent.Faults.End(World.Clock.Now);
                _present.Add(agent.Id, agent);
            }

            foreach (SimAgent peer in World.Agents.Where(peer => peer != agent))
            {
                World.Network.Link(agent.Index, peer.Index).Cut(outgoing, World.Clock.Now);
                World.Network.Link(peer.Index, agent.Index).Cut(incoming, World.Clock.Now);
            }
        }
    }
}
