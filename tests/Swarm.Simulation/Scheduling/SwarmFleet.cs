using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Settings;
using Node = Swarm.Simulation.Scheduling.IdealSwarm.Node;

namespace Swarm.Simulation.Scheduling;

/// <summary>
/// A fleet of production cores that run consensus, with message and log latency and only the knowledge of real agents.
/// </summary>
public sealed class SwarmFleet
{
    private const long TickMicros = 50_000;

    private readonly Fleet _fleet;
    private readonly FleetWork _work;
    private readonly FleetExecutor _executor;
    private readonly IdealSwarm _swarm;
    private readonly long[] _readyMicros;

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
        IEnumerable<(AgentId, CoreSettings)> agents = fleet.Agents.Select(agent => (agent.Id, new CoreSettings
        {
            Capabilities = CentralFleet.Offer(agent),
            PublicKey = FakeSignatures.KeyOf(agent.Id),
            Endpoint = $"{agent.Id}:1",
            Policy = policy,
        }));
        _swarm = new IdealSwarm(agents, seed)
        {
            LatencyMicros = fleet.LatencyMicros,
            TickMicros = TickMicros,
            OnEffect = Do,
        };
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

        _swarm.Form();
        Messages = 0;
        RoundTimeouts = 0;
        int before = _swarm.Entries;
        long begin = _swarm.Now;
        _swarm.Append(_swarm.Nodes[0].Id, new LogEntry.CampaignSubmitted(_work.Graph, Digest.Of([1])));
        _swarm.Until(() => _swarm.Nodes[0].Core.Queries.Find(_work.Graph.Id)?.State.IsFinal() ?? false);
        Entries = _swarm.Entries - before;
        ActivityState end = _swarm.Nodes[0].Core.Queries.Find(_work.Graph.Id)!.State;
        return end == ActivityState.Completed
            ? _executor.Result((_swarm.Now - begin) / 1e6)
            : throw new InvalidOperationException($"the work ended {end}");
    }

    private void MeasureLinks()
    {
        foreach ((Node from, Node to) in _swarm.Nodes.SelectMany(from => _swarm.Nodes.Select(to => (from, to))))
        {
            if (from != to)
            {
                AgentInput measured = new AgentInput.TransferMeasured(
                    from.Id, _fleet.BytesPerSecond(from.Index, to.Index), 1_000_000);
                _swarm.Step(to, measured);
                _swarm.Step(from, measured);
            }
        }
    }

    private void Do(Node node, Effect effect)
    {
        switch (effect)
        {
            case Effect.Send:
                Messages++;
                break;
            case Effect.Run run:
                Begin(node, run.Order);
                break;
            case Effect.Observe { Event: AgentEvent.RoundTimedOut }:
                RoundTimeouts++;
                break;
            case Effect.Observe { Event: AgentEvent.CampaignChanged { Change: { Activity: >= 0 } change } }
                when node.Index == 0 && change.State == ActivityState.Queued:
                _readyMicros[change.Activity] = change.BrokerMicros - IdealSwarm.Epoch;
                break;
            case Effect.Observe { Event: AgentEvent.CampaignAccepted } when node.Index == 0:
                Array.Fill(_readyMicros, _swarm.Now);
                break;
            default:
                break;
        }
    }

    private void Begin(Node node, RunOrder order)
    {
        int index = order.Activity.Index;
        (int Activity, int From, long Bytes, long Micros)[] moves = [.. _executor.Moves(index, node.Index)];
        double waited = Math.Max(0, _swarm.Now - _readyMicros[index]) / 1e6;
        (long move, long run) = _executor.Begin(index, node.Index, waited);
        _swarm.At(move, () =>
        {
            foreach ((int activity, int from, long bytes, long micros) in moves)
            {
                AgentInput measured = new AgentInput.TransferMeasured(_swarm.Nodes[from].Id, bytes, micros);
                _swarm.Step(node, measured);
                _swarm.Step(_swarm.Nodes[from], measured);
                _swarm.Step(node, new AgentInput.OutputsHeld(new ActivityId(order.Activity.Campaign, activity)));
            }

            RunReport begun = new(order.Activity, order.Attempt, ActivityState.Running);
            _swarm.Step(node, new AgentInput.RunAdvanced(begun));
            _swarm.At(run, () => _swarm.Step(node, new AgentInput.RunEnded(new RunResult(
                order.Activity, order.Attempt, OutcomeOf(node, index, new RunFigures(
                    moves.Sum(one => one.Bytes), move, run))))));
        });
    }

    private ActivityOutcome OutcomeOf(Node node, int index, RunFigures figures) => _executor.End(index, node.Index)
        ? new ActivityOutcome.Succeeded(_work.OutputsOf(index), figures)
        : new ActivityOutcome.Failed(ErrorCode.ExitCode, "exit code 1", figures);
}
