using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Scheduling;

/// <summary>Production cores that run consensus in virtual time, with message and log latency but no faults.</summary>
internal sealed class IdealSwarm
{
    /// <summary>The broker's time when virtual time is 0.</summary>
    internal const long Epoch = 1_700_000_000_000_000;

    private const long SignMicros = 200;
    private const long AppendMicros = 2_000;
    private const long DeliveryMicros = 500;
    private const long LimitMicros = 100_000_000_000;

    private readonly Dictionary<AgentId, Node> _byId;
    private readonly PriorityQueue<Action, (long Micros, long Number)> _queue = new();
    private long _number;

    /// <summary>Creates the cores. The first founds the swarm.</summary>
    internal IdealSwarm(IEnumerable<(AgentId Id, CoreSettings Settings)> agents, ulong seed)
    {
        Nodes =
        [
            .. agents.Select((agent, i) => new Node(
                i, agent.Id, new AgentCore(agent.Settings with { MayFound = i == 0 }, agent.Id, seed + (ulong)i))),
        ];
        _byId = Nodes.ToDictionary(node => node.Id);
    }

    internal Node[] Nodes { get; }

    /// <summary>The one-way latency between agents.</summary>
    internal required long LatencyMicros { get; init; }

    internal required long TickMicros { get; init; }

    /// <summary>Receives every effect, also those that this class executes.</summary>
    internal required Action<Node, Effect> OnEffect { get; init; }

    internal long Now { get; private set; }

    /// <summary>The length of the log.</summary>
    internal int Entries { get; private set; }

    /// <summary>Starts the agents, and runs until all are members.</summary>
    internal void Form()
    {
        foreach (Node node in Nodes)
        {
            Step(node, new AgentInput.CaughtUp());
            Tick(node);
        }

        Until(() => Array.TrueForAll(Nodes, node => node.Core.Queries.View.Members.Count == Nodes.Length));
    }

    internal void Until(Func<bool> isDone)
    {
        while (!isDone())
        {
            _queue.TryDequeue(out Action? action, out (long Micros, long Number) at);
            Now = at.Micros;
            if (Now > LimitMicros)
            {
                throw new InvalidOperationException($"timed out after {LimitMicros / 1_000_000} s of virtual time");
            }

            action!();
        }
    }

    internal void Step(Node node, AgentInput input)
    {
        node.Outbox.Clear();
        node.Core.Step(input, new Instant(Now), node.Outbox);
        node.Core.Step(AgentInput.Idle.Instance, new Instant(Now), node.Outbox);
        foreach (Effect effect in node.Outbox.Effects.ToArray())
        {
            Do(node, effect);
            OnEffect(node, effect);
        }
    }

    internal ulong Append(AgentId author, LogEntry entry)
    {
        AgentInput.LogEntryRead stored = new((ulong)++Entries, author, Epoch + Now, StableSwarmId.Apply(entry));
        foreach (Node node in Nodes)
        {
            At(DeliveryMicros, () => Step(node, stored));
        }

        return stored.Sequence;
    }

    internal void At(long delay, Action action) => _queue.Enqueue(action, (Now + delay, _number++));

    private void Tick(Node node)
    {
        Step(node, AgentInput.Tick.Instance);
        At(TickMicros, () => Tick(node));
    }

    private void Do(Node node, Effect effect)
    {
        switch (effect)
        {
            case Effect.Send send:
                AgentInput.Peer received = new(node.Core.Self, send.Message);
                At(LatencyMicros, () => Step(_byId[send.To], received));
                break;
            case Effect.Sign sign:
                AgentInput signed = new AgentInput.Signed(sign.Draft, FakeSignatures.Sign(node.Id, sign.Statement));
                At(SignMicros, () => Step(node, signed));
                break;
            case Effect.Append append:
                At(AppendMicros, () =>
                {
                    AgentInput answer = new AgentInput.AppendCompleted(
                        append.Number, new AppendOutcome.Stored(Append(node.Id, append.Event)));
                    At(DeliveryMicros, () => Step(node, answer));
                });
                break;
            default:
                break;
        }
    }

    /// <summary>One agent.</summary>
    internal sealed record Node(int Index, AgentId Id, AgentCore Core)
    {
        internal Outbox Outbox { get; } = new();
    }
}
