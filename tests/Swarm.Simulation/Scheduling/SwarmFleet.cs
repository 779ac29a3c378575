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
    private readonly FleetFloor _floor;
    private readonly Place[] _places;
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
        _floor = new FleetFloor(fleet, work);
        _readyMicros = new long[work.Graph.Activities.Count];
        _places = [.. fleet.Agents.Select((agent, i) => new Place(i, agent.Id, new AgentCore(
            new CoreSettings
            {
                Capabilities = RivalFleet.Offer(agent),
                PublicKey = StandInSignatures.KeyOf(agent.Id),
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

        foreach (Place place in _places)
        {
            Step(place, new AgentInput.CaughtUp());
            Tick(place);
        }

        Until(() => Array.TrueForAll(_places, place => place.Core.Queries.View.Members.Count == _places.Length));
        Messages = 0;
        RoundTimeouts = 0;
        int before = _log.Count;
        long begin = _now;
        Append(_places[0].Id, new LogEntry.CampaignSubmitted(_work.Graph, Digest.Of([1])));
        Until(() => _places[0].Core.Queries.Find(_work.Graph.Id)?.State.IsFinal() ?? false);
        Entries = _log.Count - before;
        ActivityState end = _places[0].Core.Queries.Find(_work.Graph.Id)!.State;
        return end == ActivityState.Completed
            ? _floor.Result((_now - begin) / 1e6) : throw new InvalidOperationException($"the work ended {end}");
    }

    private void MeasureLinks()
    {
        foreach ((Place from, Place to) in _places.SelectMany(from => _places.Select(to => (from, to))))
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

    private void Tick(Place place)
    {
        Step(place, AgentInput.Tick.Instance);
        At(TickMicros, () => Tick(place));
    }

    private void Step(Place place, AgentInput input)
    {
        place.Outbox.Clear();
        place.Core.Step(input, new Instant(_now), place.Outbox);
        place.Core.Step(AgentInput.Idle.Instance, new Instant(_now), place.Outbox);
        foreach (Effect effect in place.Outbox.Effects.ToArray())
        {
            Do(place, effect);
        }
    }

    private void Do(Place place, Effect effect)
    {
        switch (effect)
        {
            case Effect.Send send:
                Messages++;
                Place to = _places[_fleet.IndexOf(send.To)];
                AgentInput.Peer heard = new(place.Core.Self, send.Message);
                At(_fleet.LatencyMicros, () => Step(to, heard));
                break;
            case Effect.Sign sign:
                AgentInput signed = new AgentInput.Signed(sign.Draft, StandInSignatures.Sign(place.Id, sign.Statement));
                At(SignMicros, () => Step(place, signed));
                break;
            case Effect.Append append:
                At(AppendMicros, () =>
                {
                    ulong sequence = Append(place.Id, append.Event);
                    AgentInput answer = new AgentInput.AppendCompleted(
                        append.Number, new AppendOutcome.Stored(sequence));
                    At(DeliveryMicros, () => Step(place, answer));
                });
                break;
            case Effect.Run run:
                Begin(place, run.Order);
                break;
            case Effect.Observe { Event: AgentEvent.RoundTimedOut }:
                RoundTimeouts++;
                break;
            case Effect.Observe { Event: AgentEvent.CampaignChanged { Change: { Activity: >= 0 } change } }
                when place.Index == 0 && change.State == ActivityState.Queued:
                _readyMicros[change.Activity] = change.BrokerMicros - Epoch;
                break;
            case Effect.Observe { Event: AgentEvent.CampaignAccepted } when place.Index == 0:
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
        foreach (Place place in _places)
        {
            At(DeliveryMicros, () => Step(place, stored));
        }

        return stored.Sequence;
    }

    private void Begin(Place place, RunOrder order)
    {
        int index = order.Activity.Index;
        (int Activity, int From, long Bytes, long Micros)[] moves = [.. _floor.Moves(index, place.Index)];
        double waited = Math.Max(0, _now - _readyMicros[index]) / 1e6;
        (long move, long run) = _floor.Begin(index, place.Index, waited);
        At(move, () =>
        {
            foreach ((int activity, int from, long bytes, long micros) in moves)
            {
                AgentInput measured = new AgentInput.TransferMeasured(_places[from].Id, bytes, micros);
                Step(place, measured);
                Step(_places[from], measured);
                Step(place, new AgentInput.OutputsHeld(new ActivityId(order.Activity.Campaign, activity)));
            }

            RunReport begun = new(order.Activity, order.Attempt, ActivityState.Running);
            Step(place, new AgentInput.RunAdvanced(begun));
            At(run, () => Step(place, new AgentInput.RunEnded(new RunResult(
                order.Activity, order.Attempt, OutcomeOf(place, index, new RunFigures(
                    moves.Sum(one => one.Bytes), move, run))))));
        });
    }

    private ActivityOutcome OutcomeOf(Place place, int index, RunFigures figures) => _floor.End(index, place.Index)
        ? new ActivityOutcome.Succeeded(_work.OutputsOf(index), figures)
        : new ActivityOutcome.Failed(ErrorCode.ExitCode, "exit code 1", figures);

    private void At(long delay, Action action) => _queue.Enqueue(action, (_now + delay, _number++));

    /// <summary>One agent.</summary>
    private sealed record Place(int Index, AgentId Id, AgentCore Core)
    {
        internal Outbox Outbox { get; } = new();
    }
}
