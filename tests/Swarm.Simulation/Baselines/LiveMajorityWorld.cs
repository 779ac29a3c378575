using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Simulation.Faults;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Baselines;

/// <summary>
/// Runs the live-majority baseline with the agents, network, link faults and permanent failures that a seed gives
/// Swarm. The job pool never fails.
/// </summary>
/// <remarks>
/// The rules follow the PBFT engine of SWARM+ (arXiv 2603.19431, and its sources of November 2026). Where its versions
/// or settings differ, the model takes the better one: a death is detected at once, a live agent is never suspected,
/// and an undecided job is proposed again after a minute. See docs/design/scheduling.md.
/// </remarks>
internal sealed class LiveMajorityWorld
{
    /// <summary>The time after which an undecided job is proposed again.</summary>
    internal const long StuckMicros = 60_000_000;

    private const long PollMicros = 500_000;
    private const long ArrivalMicros = 20_000_000;
    private const long GraceMicros = 1_200_000_000;

    private static readonly SimBag s_drawn = new(1_000, 0, 1);

    private readonly SimWorld _world;
    private readonly Rng _rng;
    private readonly SimBag? _bag;
    private readonly CampaignGraph _graph;
    private readonly ISchedulingPolicy _policy;
    private readonly Worker[] _workers;

    // Jobs are submitted to the first group.
    private readonly LiveGroup[] _groups;
    private readonly long _endMicros;
    private readonly Dictionary<int, long> _readyAt = [];

    /// <summary>Creates the world.</summary>
    /// <param name="seed">The seed of the Swarm run whose network it copies.</param>
    /// <param name="options">The options of that run.</param>
    /// <param name="rules">The published system to simulate.</param>
    internal LiveMajorityWorld(ulong seed, SimOptions options, Contender rules)
    {
        Simulator twin = new(seed, options);
        _world = twin.World;
        _rng = SimWorld.Stream(seed, 20);
        _bag = options.Bag;
        _graph = Workload.Bag(0, Jobs, _bag ?? s_drawn).Graph;
        IsPbft = rules == Contender.Pbft;
        _policy = IsPbft ? new PbftPolicy() : new SwarmPlusPolicy();
        _groups = rules == Contender.Hierarchy ? InTiers() : InGroups(1);
        _workers = [.. _groups.SelectMany(group => group.Members).OfType<Worker>()];
        long lastMicros = _bag is null ? ArrivalMicros : _bag.AtMicros + (Jobs * _bag.EveryMicros);
        _endMicros = Math.Max(twin.Plan.EndMicros, lastMicros) + GraceMicros;
        foreach (Fault fault in twin.Plan.Faults.Where(
            fault => fault is AgentFaults.Death || fault.GetType().DeclaringType == typeof(LinkFaults)))
        {
            fault.Plan(_world);
        }
    }

    /// <summary>Whether every agent proposes itself and the winner is random, regardless of load.</summary>
    internal bool IsPbft { get; }

    /// <summary>The simulated agents and network.</summary>
    internal SimWorld World => _world;

    /// <summary>The current time, in microseconds.</summary>
    internal long Now => _world.Clock.Now;

    /// <summary>How many agents there are.</summary>
    internal int Agents => _world.Agents.Count;

    /// <summary>How many jobs there are.</summary>
    internal int Jobs => _world.Activities;

    /// <summary>How long a job runs.</summary>
    internal long JobMicros => (_bag ?? s_drawn).Millis * 1_000L;

    /// <summary>Every completed run, including duplicates.</summary>
    internal List<CompletedRun> CompletedRuns { get; } = [];

    /// <summary>From ready to decided, once for each time that a job became ready.</summary>
    internal List<long> SelectionMicros { get; } = [];

    /// <summary>Runs to the end.</summary>
    internal void Run()
    {
        for (int job = 0; job < Jobs; job++)
        {
            int added = job;
            After(
                _bag is null ? _rng.Below(ArrivalMicros) : _bag.AtMicros + (job * _bag.EveryMicros),
                () => MakeReady(added));
        }

        foreach (LiveMajorityAgent agent in _groups.SelectMany(group => group.Members))
        {
            After(_rng.Below(PollMicros), () => Poll(agent));
        }

        while (Now < _endMicros && _world.Clock.Step())
        {
        }
    }

    /// <summary>Schedules an action.</summary>
    internal void After(long micros, Action action) => _world.Clock.After(micros, action);

    /// <summary>How many jobs an agent runs at once.</summary>
    internal int CoresOf(int agent) => _world.Agents[agent].Capabilities.Resources.MilliCores / 1000;

    /// <summary>An agent as policies see it.</summary>
    internal Candidate CandidateOf(int agent, int load)
    {
        SimAgent one = _world.Agents[agent];
        Resources offered = one.Capabilities.Resources;
        LaneSchedule lanes = new(offered.MilliCores);
        MemberKey member = new(one.Id, new Incarnation(1));
        return new Candidate(
            new WorkerCapacity(member, offered, 1000, offered.MilliCores - (load * 1000L), lanes), 0, JobMicros);
    }

    /// <summary>The delay before an agent proposes itself with random placement: 150 to 300 ms.</summary>
    internal long ProposalDelayMicros() => 150_000 + _rng.Below(150_000);

    /// <summary>Whether the policy chooses an agent for a job.</summary>
    internal bool IsBest(int agent, int job, IReadOnlyList<Candidate> candidates) =>
        candidates[_policy.Choose(new ReadyWork(_graph, job % Jobs, 0), candidates)].Worker.Agent
            == _world.Agents[agent].Id;

    /// <summary>Draws a group.</summary>
    internal LiveGroup OneOf(LiveGroup[] groups) => groups[_rng.Below(groups.Length)];

    /// <summary>Called when an agent learns that it won a job.</summary>
    internal void OnTaken(int job)
    {
        if (_readyAt.Remove(job, out long at))
        {
            SelectionMicros.Add(Now - at);
        }
    }

    /// <summary>An agent has run a job, unless it died meanwhile.</summary>
    internal void OnEnded(int job, int agent)
    {
        if (IsUp(agent))
        {
            CompletedRuns.Add(new CompletedRun(new ActivityId(_graph.Id, job % Jobs), _world.Agents[agent], Now));
        }
    }

    /// <summary>Whether a machine is up.</summary>
    internal bool IsUp(int machine) => _world.Agents[machine].Downs == 0;

    /// <summary>The live members of a group.</summary>
    internal IEnumerable<LiveMajorityAgent> Living(LiveGroup group) => group.Members.Where(one => IsUp(one.Machine));

    /// <summary>Sends a message between machines. Failed machines neither send nor receive.</summary>
    internal void Send(int from, int to, Action arrive)
    {
        if (IsUp(from))
        {
            _world.Network.Send(from, to, new PeerMessage.Heartbeat(0, 0, 0), () =>
            {
                if (IsUp(to))
                {
                    arrive();
                }
            });
        }
    }

    /// <summary>
    /// Requeues an unfinished job that no live worker holds, under a new number so that old votes do not count.
    /// </summary>
    internal void RequeueIfOrphaned(int job)
    {
        if (_groups[0].Pool.Contains(job)
            && !CompletedRuns.Any(one => one.Activity.Index == job % Jobs)
            && !_workers.Any(one => IsUp(one.Machine) && one.Has(job)))
        {
            Array.ForEach(_groups, group => group.Pool.RemoveAll(one => one == job));
            MakeReady(job + Jobs);
        }
    }

    private LiveGroup[] InGroups(int count)
    {
        LiveGroup[] groups = [.. Enumerable.Range(0, count).Select(_ => new LiveGroup())];
        for (int machine = 0; machine < Agents; machine++)
        {
            LiveGroup group = groups[machine * count / Agents];
            group.Members.Add(new Worker(machine, group, this));
        }

        return groups;
    }

    // Using as many groups as each has members minimizes the number of messages.
    private LiveGroup[] InTiers()
    {
        LiveGroup[] children = InGroups((int)Math.Sqrt(Agents));
        LiveGroup tier = new();
        tier.Members.AddRange(
            children.Select(child => new Coordinator(child.Members[0].Machine, tier, children, this)));
        return [tier, .. children];
    }

    private void MakeReady(int job)
    {
        _groups[0].Pool.Add(job);
        _readyAt[job] = Now;
    }

    private void Poll(LiveMajorityAgent agent)
    {
        if (!IsUp(agent.Machine))
        {
            RequeueOrphanedJobs();
            return;
        }

        agent.Poll();
        if (CompletedRuns.Count < Jobs || CompletedRun.Count(CompletedRuns).Done < Jobs)
        {
            After(PollMicros, () => Poll(agent));
        }
    }

    // A job is orphaned when the worker that claimed it has died, or the whole group that it was delegated to.
    private void RequeueOrphanedJobs() => _groups[0].Pool
        .FindAll(job => _workers.Any(one => one.Has(job))
            || _groups.Any(group => group.Pool.Contains(job) && !Living(group).Any()))
        .ForEach(RequeueIfOrphaned);
}
