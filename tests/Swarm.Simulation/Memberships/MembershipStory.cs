using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Simulation.Rooms;

namespace Swarm.Simulation.Memberships;

/// <summary>
/// A swarm whose agents come and go as somebody says. Then all who take part have to name the same members: those who
/// take part, in their newest processes, and nobody else.
/// </summary>
/// <param name="seed">What everything is drawn from.</param>
/// <param name="agents">How many agents there are; they are meant by their places, and the first one founds.</param>
public sealed class MembershipStory(ulong seed, int agents)
{
    private readonly CalmSwarm _swarm = new(seed, agents);
    private readonly SortedDictionary<AgentId, SimAgent> _present = [];
    private int _views;

    /// <summary>How long it took until all named the same members, the last time.</summary>
    public long TookMicros { get; private set; }

    /// <summary>How much of that went by after the newest view was written.</summary>
    public long SpreadMicros { get; private set; }

    /// <summary>How many entries ask for somebody to be let in.</summary>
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

    /// <summary>Starts an agent between which and some others nothing passes: it does not count as one that takes part.
    /// </summary>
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

    /// <summary>Has agents say goodbye.</summary>
    public void Leave(Range which)
    {
        foreach (SimAgent agent in World.Agents.Take(which))
        {
            // It is not started again when it ends.
            agent.Downs++;
            agent.Process!.Post(new AgentInput.Operator(OperatorCommand.Leave));
            _present.Remove(agent.Id);
        }
    }

    /// <summary>Ends agents that said goodbye, whether or not the others let them go.</summary>
    public void End(Range which)
    {
        foreach (SimAgent agent in World.Agents.Take(which))
        {
            agent.Processes.ForEach(process => process.Kill());
        }
    }

    /// <summary>From now on nothing that these say arrives at any other agent, though they hear all.</summary>
    public void Silence(Range which) => Cut(which, voice: 1, ears: 0);

    /// <summary>Lets what they say arrive again.</summary>
    public void Unsilence(Range which) => Cut(which, voice: -1, ears: 0);

    /// <summary>From now on nothing that any other agent says reaches these, though they are heard.</summary>
    public void Deafen(Range which) => Cut(which, voice: 0, ears: 1);

    /// <summary>From now on nothing passes between these and any other agent; the broker they reach.</summary>
    public void Isolate(Range which) => Cut(which, voice: 1, ears: 1);

    /// <summary>Lets everything pass again.</summary>
    public void Reconnect(Range which) => Cut(which, voice: -1, ears: -1);

    /// <summary>
    /// From now on so many of a thousand entries are written, or not, or later, without anybody hearing which.
    /// </summary>
    public void LoseAnswers(int permille) => World.Pool.UnknownPermille = permille;

    /// <summary>Lets time go by.</summary>
    /// <exception cref="SimulationException">A rule was broken.</exception>
    public void Rest(long micros) => _swarm.Rest(micros);

    /// <summary>Waits until all who take part name the same members.</summary>
    /// <returns>How many views the founder has used since the last time.</returns>
    /// <exception cref="SimulationException">A rule was broken, or they do not after five minutes.</exception>
    public int Settle()
    {
        long began = World.Clock.Now;
        _swarm.Until($"has {_present.Count} members by the word of each", IsAgreed);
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
