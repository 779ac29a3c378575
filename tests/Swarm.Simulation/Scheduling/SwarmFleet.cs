using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;

namespace Swarm.Simulation.Scheduling;

/// <summary>
/// A fleet of production cores that run consensus, with message and log latency and only the knowledge of real agents.
/// </summary>
public sealed class SwarmFleet
{
    private const long Epoch = 1_700_000_000_000_000;
    private const long TickMicros = 50_000;
    private const long SignMicros = 200;
    private const long AppendMicros = 2_000;
    private const long DeliveryMicros = 500;
    private const long LimitMicros = 100_000_000_000;

    private readonly Fleet _fleet;
    private readonly FleetWork _work;
    private readonly FleetExecutor _executor;
    private readonly Node[] _nodes;
    private readonly List<AgentInput.LogEntryRead> _log = [];
    private readonly PriorityQueue<Action, (long Micros, long Number)> _queue = new();
    private readonly long[] _readyMicros;
    private long _now;
    private long _number;

    /// <summary>Creates the fleet.</summary>
    /// <param name="fleet">The agents.</param>
    /// <param name="work">The workflow.</param>
    /// <param name="policy">The scheduling policy.</param>
    /// <param name="seed">The agents' random seed.</param>
    public SwarmFleet(Fleet fleet, FleetWork work, PolicyKind policy, ulong seed)
    {
        _fleet = fleet;
        _work = work;
        _executor = new FleetExecutor(fleet, work);
        _readyMicros = new long[work.Graph.Activities.Count];
        _nodes = [.. fleet.Agents.Select((agent, i) => new Node(i, agent.Id, new AgentCore(
            new CoreSettings
            {
                Capabilities = CentralFleet.Offer(agent),
                PublicKey = FakeSignatures.KeyOf(agent.Id),
                Endpoint = $"{agent.Id}:1",
                MayFound = i == 0,
                Policy = policy,
            },
            agent.Id,
            seed + (ulong)i)))];
    }

    /// <summary>How many messages went between agents while the work was done.</summary>
    public long Messages { get; private set; }

    /// <summary>How many entries the log got while the work was done.</summary>
    public int Entries { get; private set; }

    /// <summary>The number of ballot timeouts.</summary>
    public int RoundTimeouts { get; private set; }

    /// <summary>Whether the agents start with measured links, as after earlier campaigns.</summary>
    public bool KnowsLinks { get; init; }

    /// <summary>Runs the work to its end.</summary>
    public FleetResult Run()
    {
        if (KnowsLinks)
        {
            MeasureLinks();
        }

        foreach (Node node in _nodes)
        {
            Step(node, new AgentInput.CaughtUp());
            Tick(node);
        }

        Until(() => Array.TrueForAll(_nodes, node => node.Core.Queries.View.Members.Count == _nodes.Length));
        Messages = 0;
        RoundTimeouts = 0;
        int before = _log.Count;
        long begin = _now;
        Append(_nodes[0].Id, new LogEntry.CampaignSubmitted(_work.Graph, Digest.Of([1])));
        Until(() => _nodes[0].Core.Queries.Find(_work.Graph.Id)?.State.IsFinal() ?? false);
        Entries = _log.Count - before;
        ActivityState end = _nodes[0].Core.Queries.Find(_work.Graph.Id)!.State;
        return end == ActivityState.Completed
            ? _executor.Result((_now - begin) / 1e6) : throw new InvalidOperationException($"the work ended {end}");
    }

    private void MeasureLinks()
    {
        foreach ((Node from, Node to) in _nodes.SelectMany(from => _nodes.Select(to => (from, to))))
        {
            if (from != to)
            {
                AgentInput measured = new AgentInput.TransferMeasured(
                    from.Id, _fleet.BytesPerSecond(from.Index, to.Index), 1_000_000);
                Step(to, measured);
                Step(from, measured);
            }
        }
    }

    private void Until(Func<bool> isDone)
    {
        while (!isDone())
        {
            _queue.TryDequeue(out Action? action, out (long Micros, long Number) at);
            _now = at.Micros;
            if (_now > LimitMicros)
            {
                throw new InvalidOperationException($"timed out after {LimitMicros / 1_000_000} s of virtual time");
            }

            action!();
        }
    }

    private void Tick(Node node)
    {
        Step(node, AgentInput.Tick.Instance);
        At(TickMicros, () => Tick(node));
    }

    private void Step(Node node, AgentInput input)
    {
        node.Outbox.Clear();
        node.Core.Step(input, new Instant(_now), node.Outbox);
        node.Core.Step(AgentInput.Idle.Instance, new Instant(_now), node.Outbox);
        foreach (Effect effect in node.Outbox.Effects.ToArray())
        {
            Do(node, effect);
        }
    }

    private void Do(Node node, Effect effect)
    {
        switch (effect)
        {
            case Effect.Send send:
                Messages++;
                Node to = _nodes[_fleet.IndexOf(send.To)];
                AgentInput.Peer received = new(node.Core.Self, send.Message);
                At(_fleet.LatencyMicros, () => Step(to, received));
                break;
            case Effect.Sign sign:
                AgentInput signed = new AgentInput.Signed(sign.Draft, FakeSignatures.Sign(node.Id, sign.Statement));
                At(SignMicros, () => Step(node, signed));
                break;
            case Effect.Append append:
                At(AppendMicros, () =>
                {
                    ulong sequence = Append(node.Id, append.Event);
                    AgentInput answer = new AgentInput.AppendCompleted(
                        append.Number, new AppendOutcome.Stored(sequence));
                    At(DeliveryMicros, () => Step(node, answer));
                });
                break;
            case Effect.Run run:
                Begin(node, run.Order);
                break;
            case Effect.Observe { Event: AgentEvent.RoundTimedOut }:
                RoundTimeouts++;
                break;
            case Effect.Observe { Event: AgentEvent.CampaignChanged { Change: { Activity: >= 0 } change } }
                when node.Index == 0 && change.State == ActivityState.Queued:
                _readyMicros[change.Activity] = change.BrokerMicros - Epoch;
                break;
            case Effect.Observe { Event: AgentEvent.CampaignAccepted } when node.Index == 0:
                Array.Fill(_readyMicros, _now);
                break;
            default:
                break;
        }
    }

    private ulong Append(AgentId author, LogEntry entry)
    {
        AgentInput.LogEntryRead stored = new((ulong)_log.Count + 1, author, Epoch + _now, entry);
        _log.Add(stored);
        foreach (Node node in _nodes)
        {
            At(DeliveryMicros, () => Step(node, stored));
        }

        return stored.Sequence;
    }

    private void Begin(Node node, RunOrder order)
    {
        int index = order.Activity.Index;
        (int Activity, int From, long Bytes, long Micros)[] moves = [.. _executor.Moves(index, node.Index)];
        double waited = Math.Max(0, _now - _readyMicros[index]) / 1e6;
        (long move, long run) = _executor.Begin(index, node.Index, waited);
        At(move, () =>
        {
            foreach ((int activity, int from, long bytes, long micros) in moves)
            {
                AgentInput measured = new AgentInput.TransferMeasured(_nodes[from].Id, bytes, micros);
                Step(node, measured);
                Step(_nodes[from], measured);
                Step(node, new AgentInput.OutputsHeld(new ActivityId(order.Activity.Campaign, activity)));
            }

            RunReport begun = new(order.Activity, order.Attempt, ActivityState.Running);
            Step(node, new AgentInput.RunAdvanced(begun));
            At(run, () => Step(node, new AgentInput.RunEnded(new RunResult(
                order.Activity, order.Attempt, OutcomeOf(node, index, new RunFigures(
                    moves.Sum(one => one.Bytes), move, run))))));
        });
    }

    private ActivityOutcome OutcomeOf(Node node, int index, RunFigures figures) => _executor.End(index, node.Index)
        ? new ActivityOutcome.Succeeded(_work.OutputsOf(index), figures)
        : new ActivityOutcome.Failed(ErrorCode.ExitCode, "exit code 1", figures);

    private void At(long delay, Action action) => _queue.Enqueue(action, (_now + delay, _number++));

    /// <summary>One agent.</summary>
    private sealed record Node(int Index, AgentId Id, AgentCore Core)
    {
        internal Outbox Outbox { get; } = new();
    }
}
