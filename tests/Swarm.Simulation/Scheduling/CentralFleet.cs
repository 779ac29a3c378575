using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Views;

namespace Swarm.Simulation.Scheduling;

/// <summary>
/// The baseline: a fleet under a central scheduler with full knowledge and any policy. It uses the agents' assigner and
/// policies, but no consensus, log or messages.
/// </summary>
public sealed class CentralFleet
{
    private readonly Fleet _fleet;
    private readonly FleetWork _work;
    private readonly FleetTiming _timing;
    private readonly FleetExecutor _executor;
    private readonly ISchedulingPolicy _policy;
    private readonly Assigner _assigner;
    private readonly PriorityQueue<Action, (long Micros, long Number)> _queue = new();
    private readonly SortedSet<(long Urgency, ulong Sequence, int Index)> _ready = [];
    private readonly long[] _readyMicros;
    private readonly int[] _openParents;
    private readonly List<Attempt>[] _runs;
    private readonly List<Attempt>[] _waiting;
    private long _now;
    private long _number;
    private ulong _sequence;
    private int _ended;
    private bool _isPassScheduled;

    /// <summary>Creates the fleet.</summary>
    /// <param name="fleet">The agents.</param>
    /// <param name="work">The workflow.</param>
    /// <param name="policy">The scheduling policy.</param>
    /// <param name="timing">The scheduling delays.</param>
    /// <param name="seed">The policy's random seed.</param>
    public CentralFleet(Fleet fleet, FleetWork work, PolicyKind policy, FleetTiming timing, ulong seed)
    {
        _fleet = fleet;
        _work = work;
        _timing = timing;
        _executor = new FleetExecutor(fleet, work);
        Member[] members = [.. fleet.Agents.Select(
            agent => new Member(KeyOf(agent), FakeSignatures.KeyOf(agent.Id), "", Offer(agent)))];
        _policy = SchedulingPolicies.Of(policy, new Rng(seed), new PlanningInputs(
            () => members,
            (_, maker, reader) => work.DataBytes(maker, reader),
            (from, to) => fleet.BytesPerSecond(fleet.IndexOf(from), fleet.IndexOf(to))));
        _assigner = new Assigner(_policy);
        int activities = work.Graph.Activities.Count;
        _readyMicros = new long[activities];
        _openParents = [.. Enumerable.Range(0, activities).Select(index => work.Graph.Parents(index).Length)];
        _runs = [.. fleet.Agents.Select(_ => new List<Attempt>())];
        _waiting = [.. fleet.Agents.Select(_ => new List<Attempt>())];
    }

    /// <summary>Runs the work to its end.</summary>
    public FleetResult Run()
    {
        for (int i = 0; i < _openParents.Length; i++)
        {
            if (_openParents[i] == 0)
            {
                MakeReady(i);
            }
        }

        SchedulePass();
        while (_ended < _openParents.Length)
        {
            _queue.TryDequeue(out Action? action, out (long Micros, long Number) at);
            _now = at.Micros;
            (action ?? throw new InvalidOperationException("the event queue is empty"))();
        }

        return _executor.Result(_now / 1e6);
    }

    internal static Capabilities Offer(FleetAgent agent) =>
        new(["noop"], [], [], new Resources(agent.Cores * 1000, 1L << 40), agent.SpeedPermille);

    private static MemberKey KeyOf(FleetAgent agent) => new(agent.Id, new Incarnation(1));

    private void MakeReady(int index)
    {
        _readyMicros[index] = _now;
        ReadyWork work = WorkOf(index) with { ReadySequence = ++_sequence };
        _ready.Add((-_policy.Urgency(work), _sequence, index));
    }

    private ReadyWork WorkOf(int index) => new(_work.Graph, index, 0) { Holders = () => _executor.Holders(index) };

    // Schedules a pass now or at the next poll.
    private void SchedulePass()
    {
        if (_isPassScheduled)
        {
            return;
        }

        _isPassScheduled = true;
        At(_timing.LoopMicros == 0 ? _now : NextTurn(_now + 1), () =>
        {
            _isPassScheduled = false;
            AssignReady();
        });
    }

    private long NextTurn(long micros) =>
        _timing.LoopMicros == 0 ? micros : (micros + _timing.LoopMicros - 1) / _timing.LoopMicros * _timing.LoopMicros;

    private void AssignReady()
    {
        WorkerCapacity[] workers = [.. _fleet.Agents.Select((_, i) => WorkerOf(i))];
        int given = 0;
        foreach ((long urgency, ulong sequence, int index) in _ready.ToArray())
        {
            if (given >= _timing.MaxPerLoop || (!_policy.BindsEarly && !workers.Any(worker => worker.IsOpen)))
            {
                break;
            }

            Candidate[] candidates = [.. workers.Select((worker, i) => CandidateAt(index, worker, i))];
            if (_assigner.Assign(WorkOf(index), candidates) is { } worker)
            {
                given++;
                _ready.Remove((urgency, sequence, index));
                int agent = _fleet.IndexOf(worker.Agent);
                Attempt run = new(index);
                _waiting[agent].Add(run);
                At(NextTurn(_now + _timing.DecisionMicros), () =>
                {
                    run.IsDecided = true;
                    BeginWhatFits(agent);
                });
            }
        }

        if (_ready.Count > 0 && _timing.LoopMicros > 0)
        {
            SchedulePass();
        }
    }

    private Candidate CandidateAt(int index, WorkerCapacity worker, int agent)
    {
        long move = _executor.Moves(index, agent).Sum(one => one.Micros);
        return new Candidate(worker, move, _executor.ExpectedMicros(index, agent))
        {
            ShipMicros = _executor.ShipMicros(index, agent),
        };
    }

    private WorkerCapacity WorkerOf(int agent)
    {
        FleetAgent one = _fleet.Agents[agent];
        LaneSchedule lanes = new(one.Cores * 1000);
        foreach (Attempt run in _runs[agent])
        {
            lanes.Take(1000, Math.Max(run.ExpectedEndMicros - _now, (_now - run.BeganMicros) / 4));
        }

        foreach (Attempt run in _waiting[agent])
        {
            lanes.Take(1000, _executor.ExpectedMicros(run.Index, agent));
        }

        long room = (one.Cores - _runs[agent].Count - _waiting[agent].Count) * 1000L;
        return new WorkerCapacity(KeyOf(one), Offer(one).Resources, one.SpeedPermille, room, lanes);
    }

    private void BeginWhatFits(int agent)
    {
        while (_runs[agent].Count < _fleet.Agents[agent].Cores && _waiting[agent].Find(one => one.IsDecided) is { } run)
        {
            _waiting[agent].Remove(run);
            _runs[agent].Add(run);
            (long move, long micros) = _executor.Begin(run.Index, agent, (_now - _readyMicros[run.Index]) / 1e6);
            run.BeganMicros = _now;
            run.ExpectedEndMicros = _now + move + _executor.ExpectedMicros(run.Index, agent);
            At(_now + move + micros, () => End(run, agent));
        }
    }

    private void End(Attempt run, int agent)
    {
        _runs[agent].Remove(run);
        if (_executor.End(run.Index, agent))
        {
            _ended++;
            foreach (int child in _work.Graph.Children(run.Index).ToArray())
            {
                if (--_openParents[child] == 0)
                {
                    MakeReady(child);
                }
            }
        }
        else
        {
            MakeReady(run.Index);
        }

        SchedulePass();
        At(NextTurn(_now), () => BeginWhatFits(agent));
    }

    private void At(long micros, Action action) => _queue.Enqueue(action, (micros, _number++));

    /// <summary>A queued or running attempt.</summary>
    private sealed class Attempt(int index)
    {
        internal int Index { get; } = index;

        internal bool IsDecided { get; set; }

        internal long BeganMicros { get; set; }

        internal long ExpectedEndMicros { get; set; }
    }
}
