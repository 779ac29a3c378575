using Google.Protobuf;
using Swarm.Agent.Wire;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Model;
using PeerEnvelope = Swarm.Protocol.V1.PeerEnvelope;

namespace Swarm.UnitTests.Core.Verification;

/// <summary>
/// Runs agent cores in one thread with real keys and wire encoding but no adapters. A test can drop, alter or inject
/// any message.
/// </summary>
internal sealed class Loopback : IDisposable
{
    private const long TickMicros = 5_000;
    private const long Epoch = 1_700_000_000_000_000;

    private readonly List<AgentInput.LogEntryRead> _log = [];
    private long _now;

    internal Loopback(int agents, SwarmRules rules, int maxBatch = Batch.MaxItems)
    {
        for (int i = 0; i < agents; i++)
        {
            Agents.Add(new LoopbackAgent(AgentId.Parse($"agent-{i}"), rules, maxBatch, i == 0));
        }
    }

    internal List<LoopbackAgent> Agents { get; } = [];

    internal IReadOnlyList<AgentInput.LogEntryRead> Log => _log;

    /// <summary>The misbehaviour and ban events that the cores reported.</summary>
    internal List<AgentEvent> Seen { get; } = [];

    /// <summary>Maps each sent message to the messages that are delivered. The default delivers it unchanged.</summary>
    internal Func<LoopbackPacket, IEnumerable<LoopbackPacket>> Network { get; set; } = packet => [packet];

    /// <summary>Whether an entry reaches the log; all do by default.</summary>
    internal Func<AgentId, LogEntry, bool> Stores { get; set; } = (_, _) => true;

    /// <summary>Runs after a campaign is submitted, before the wait for its end.</summary>
    internal Action WhenSubmitted { get; set; } = () => { };

    /// <summary>The elapsed virtual time.</summary>
    internal long ElapsedMicros => _now;

    /// <summary>Runs until all agents are in one view.</summary>
    internal void Form() => Until(() =>
        Agents.TrueForAll(agent => agent.Core.Queries.View.Members.Count == Agents.Count));

    /// <summary>Submits a campaign of no-ops and runs until it has ended.</summary>
    internal void RunCampaign(string id, int activities)
    {
        ActivitySpec[] specs =
            [.. Enumerable.Range(0, activities).Select(i => new ActivitySpec { Name = $"a{i}", Plugin = "noop" })];
        CampaignGraph graph = CampaignGraph.Create(CampaignId.Parse(id), id, specs, []);
        Append(Agents[0].Id, new LogEntry.CampaignSubmitted(graph, Digest.Of([1])));
        WhenSubmitted();
        Until(() => Agents.TrueForAll(agent => agent.Core.Queries.Find(graph.Id)?.State.IsFinal() ?? false));
    }

    internal void Until(Func<bool> done)
    {
        for (long limit = _now + 120_000_000; !done();)
        {
            Assert(_now < limit, "timed out after two minutes of virtual time");
            bool idle = true;
            foreach (LoopbackAgent agent in Agents)
            {
                idle &= agent.Inputs.Count == 0;
                Pump(agent);
            }

            if (idle)
            {
                _now += TickMicros;
                Agents.ForEach(agent => agent.Inputs.Enqueue(AgentInput.Tick.Instance));
            }
        }
    }

    /// <summary>Appends an entry with the given author.</summary>
    internal ulong Append(AgentId author, LogEntry entry)
    {
        LogEntry wire = entry is LogEntry.CampaignSubmitted
            ? entry : ((DecodedEntry.Complete)LogEntryCodec.Decode(LogEntryCodec.Encode(entry))).Entry;
        AgentInput.LogEntryRead stored = new((ulong)_log.Count + 1, author, Epoch + _now, wire);
        _log.Add(stored);
        Agents.ForEach(agent => agent.Read(stored));
        return stored.Sequence;
    }

    /// <summary>Delivers a message to the recipient's filter.</summary>
    /// <returns>Whether the filter accepted it.</returns>
    internal bool Arrive(LoopbackPacket packet)
    {
        byte[] wire = PeerCodec.Encode(packet.Message).ToByteArray();
        LoopbackAgent to = Of(packet.To);
        int waiting = to.Inputs.Count;
        to.Filter.Receive(new AgentInput.Peer(packet.From, PeerCodec.Decode(PeerEnvelope.Parser.ParseFrom(wire))));
        return to.Inputs.Count > waiting;
    }

    internal LoopbackAgent Of(AgentId id) => Agents.Find(agent => agent.Id == id)!;

    public void Dispose() => Agents.ForEach(agent => agent.Dispose());

    private static void Assert(bool condition, string message)
    {
        if (!condition)
        {
            throw new InvalidOperationException(message);
        }
    }

    private void Pump(LoopbackAgent agent)
    {
        for (int i = 0; i < 256 && agent.Inputs.TryDequeue(out AgentInput? input); i++)
        {
            Step(agent, input);
        }

        Step(agent, AgentInput.Idle.Instance);
        _now += 50;
    }

    private void Step(LoopbackAgent agent, AgentInput input)
    {
        agent.Outbox.Clear();
        agent.Core.Step(input, new Instant(_now), agent.Outbox);
        foreach (Effect effect in agent.Outbox.Effects)
        {
            Do(agent, effect);
        }
    }

    private void Do(LoopbackAgent agent, Effect effect)
    {
        switch (effect)
        {
            case Effect.Send send when agent.Core.Self != default:
                Deliver(new LoopbackPacket(agent.Core.Self, send.To, send.Message));
                break;
            case Effect.Sign sign:
                agent.Inputs.Enqueue(agent.Signer.Sign(sign));
                break;
            case Effect.Append append when Stores(agent.Id, append.Event):
                ulong sequence = Append(agent.Id, append.Event);
                agent.Inputs.Enqueue(new AgentInput.AppendCompleted(append.Number, new AppendOutcome.Stored(sequence)));
                break;
            case Effect.Run run:
                agent.Inputs.Enqueue(new AgentInput.RunEnded(new RunResult(
                    run.Order.Activity,
                    run.Order.Attempt,
                    new ActivityOutcome.Succeeded(OutputManifest.Empty, RunFigures.None))));
                break;
            case Effect.Observe { Event: AgentEvent.PeerMisbehaved or AgentEvent.MemberBanned } observe:
                Seen.Add(observe.Event);
                break;
            default:
                break;
        }
    }

    private void Deliver(LoopbackPacket packet)
    {
        foreach (LoopbackPacket arrived in Network(packet))
        {
            Arrive(arrived);
        }
    }
}
