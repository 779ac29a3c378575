using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Memberships;

/// <summary>
/// A scripted sequence of joins and failures. After each step, the participating agents must agree on a view of exactly
/// their newest processes.
/// </summary>
/// <param name="seed">The random seed.</param>
/// <param name="agents">The number of agents. They are addressed by index, and the first is the founder.</param>
public sealed class MembershipStory(ulong seed, int agents)
{
    private readonly CalmSwarm _swarm = new(seed, agents);
    private readonly SortedDictionary<AgentId, SimAgent> _present = [];
    private int _views;

    /// <summary>How long the last <see cref="Settle"/> took.</summary>
    public long TookMicros { get; private set; }

    /// <summary>The part of that time after the newest view was appended.</summary>
    public long SpreadMicros { get; private set; }

    /// <summary>The number of join requests in the log.</summary>
    public int Asked => World.Pool.Entries.Count(entry => entry.Event is LogEntry.Joining);

    private SimWorld World => _swarm.World;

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
    public void StartHalfHeard(int which, Range deaf)
    {
        SimAgent newcomer = World.Agents[which];
        newcomer.Trouble.Begin(World.Clock.Now);
        foreach (SimAgent peer in World.Agents.Take(deaf))
        {
            World.Network.Link(newcomer.Index, peer.Index).Cuts++;
            World.Network.Link(peer.Index, newcomer.Index).Cuts++;
        }

        World.Start(newcomer);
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
    public void Silence(Range which) => Cut(which, voice: 1, ears: 0);

    /// <summary>Undoes <see cref="Silence"/>.</summary>
    public void Unsilence(Range which) => Cut(which, voice: -1, ears: 0);

    /// <summary>Drops all incoming peer messages of these agents.</summary>
    public void Deafen(Range which) => Cut(which, voice: 0, ears: 1);

    /// <summary>Cuts these agents off from all peers, but not from the broker.</summary>
    public void Isolate(Range which) => Cut(which, voice: 1, ears: 1);

    /// <summary>Undoes <see cref="Isolate"/>.</summary>
    public void Reconnect(Range which) => Cut(which, voice: -1, ears: -1);

    /// <summary>Makes this share of appends, in permille, end with an unknown outcome.</summary>
    public void LoseAnswers(int permille) => World.Pool.UnknownPermille = permille;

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
        AgentInput.LogEntryRead? installed = World.Pool.Entries.LastOrDefault(
            entry => entry.Event is LogEntry.ViewInstalled);
        SpreadMicros = installed is null ? 0 : World.Clock.Now - SimPool.TimeOf(installed);
        (int before, _views) = (_views, _swarm.Views.Count);
        return _views - before;
    }

    private bool IsAgreed()
    {
        MemberKey[] here = [.. _present.Values.Select(agent => agent.Process!.Self)];
        return _present.Values.All(agent => agent.IsUp && agent.Process!.Core.Queries.View.Members is var members
            && members.Count == here.Length && members.Select(member => member.Key).SequenceEqual(here));
    }

    private void Cut(Range which, int voice, int ears)
    {
        SimAgent[] chosen = [.. World.Agents.Take(which)];
        foreach (SimAgent agent in chosen)
        {
            if (voice + ears > 0)
            {
                agent.Trouble.Begin(World.Clock.Now);
                _present.Remove(agent.Id);
            }
            else
            {
                agent.Trouble.End(World.Clock.Now);
                _present.Add(agent.Id, agent);
            }

            foreach (SimAgent peer in World.Agents.Where(peer => peer != agent))
            {
                World.Network.Link(agent.Index, peer.Index).Cut(voice, World.Clock.Now);
                World.Network.Link(peer.Index, agent.Index).Cut(ears, World.Clock.Now);
            }
        }
    }
}
