using Swarm.Core;
using Swarm.Core.Messages;
using Swarm.Core.Policies;
using Swarm.Core.Primitives;
using Swarm.Core.Settings;
using Swarm.Core.Views;
using Swarm.Simulation.Byzantine;
using Swarm.Simulation.Checkers;

namespace Swarm.Simulation.World;

/// <summary>A simulated swarm: its agents, network, log and user. Faults act on it.</summary>
internal sealed class SimWorld
{
    private const long SupervisorMicros = 2_000_000;
    private const int Seats = 7;
    private const int FewSeats = 4;
    private static readonly int[] s_depths = [1, 2, 4, 16];

    /// <summary>
    /// The deadline for an assigned run's first report. Like all these limits, it is shorter than the default.
    /// </summary>
    internal const long StartWaitMicros = 8_000_000;

    /// <summary>The maximum time between reports of a run.</summary>
    internal const long ProgressWaitMicros = 10_000_000;

    /// <summary>How long a run may exceed its time limit.</summary>
    internal const long LimitGraceMicros = 6_000_000;

    /// <summary>The most that the log's working time advances between two entries.</summary>
    internal const long MaxSilenceMicros = 3_000_000;

    private readonly Rng _rng;
    private readonly long _busyTickMicros;
    private readonly long? _deadAfterMicros;
    private readonly int _maxBatch;
    private readonly int _ringSteps;
    private readonly bool _hasRealId;
    private readonly PolicyKind _policy;
    private readonly SimPolicyAnswers? _answers;
    private readonly SimPolicies? _policies;
    private readonly SimRemakes? _remakes;
    private readonly SimRetention? _retention;
    private readonly Dictionary<AgentId, SimAgent> _byName;

    // Shared, since processes step one at a time and separate outboxes would each keep their peak capacity.
    private readonly Outbox _outbox = new();
    private readonly SimRings _rings;
    private readonly bool _gossipsMembership;
    private SharedVerifier? _verifier;

    internal SimWorld(ulong seed, SimOptions options, InvariantMonitor monitor)
    {
        SimScale scale = options.Scale;
        Rng draws = Stream(seed, 1);
        int agents = scale.MinAgents + (int)draws.Below(scale.MaxAgents - scale.MinAgents + 1);
        Map = options.Map is { } given ? given : options.IsAtAllSites ? SimMap.AtAllSites(agents)
            : SimMap.Draw(draws, agents, draws.Below(3) == 0 && options.Bag is null && options.Scenario is null);
        Agents =
        [
            .. Enumerable.Range(0, agents).Select(index => new SimAgent(index, new Capabilities(
                options.HasServices ? [Expansion.Plugin, FunctionCalls.Plugin, "noop", "shell"]
                    : options.IsDynamic || options.IsSteered || options.Workers > 0
                    ? [Expansion.Plugin, "noop", "shell"] : ["noop"],
                options.HasServices ? [SimServiceSteps.Instrument.Tag] : [],
                [],
                new Resources(1000 * (options.Bag?.Cores ?? 1 + (int)draws.Below(2)), 1L << 30, 0),
                options.Bag is null ? 500 + (int)draws.Below(1500) : 1000))),
        ];
        Agents = options.Scenario is { } scenario
            ? [.. scenario.Agents.Select((offer, index) => new SimAgent(index, offer))] : Agents;
        foreach (SimAgent agent in Agents)
        {
            agent.Protocol = options.Protocol;
        }

        long drawn = 10_000 + draws.Below(40_000);
        _busyTickMicros = options.BusyTickMicros ?? drawn;
        _maxBatch = options.Bag?.MaxBatch ?? Batch.MaxItems;
        _ringSteps = options.RingSteps;
        _rings = new SimRings(options.RingBuilder);
        _gossipsMembership = options.GossipsMembership;
        _hasRealId = options.HasRealId;
        HasLeases = options.HasLeases;
        _policy = options.Policy;
        _answers = options.CustomPolicy is null ? null : new SimPolicyAnswers(options, Clock);
        _byName = Agents.ToDictionary(agent => agent.Id);
        _rng = Stream(seed, 2);
        Monitor = monitor;
        Signer = options.HasRealSignatures ? new EcdsaSimSigner() : new FakeSimSigner();
        Rng agreed = Stream(seed, 9);
        AgreementMode mode = options.Mode ?? (AgreementMode)agreed.Below(3);
        Rules = options.Rules ?? new SwarmRules(mode, agreed.Below(4) == 0 ? FewSeats : Seats)
        {
            Depth = s_depths[agreed.Below(s_depths.Length)],
        };
        _deadAfterMicros = options.DeadAfterMicros;
        Rules = _deadAfterMicros is not null ? Rules : Rules with
        {
            Limits = ReplayLimits.Default with
            {
                StartWaitMicros = StartWaitMicros,
                MaxSilenceMicros = MaxSilenceMicros,
                ProgressWaitMicros = ProgressWaitMicros,
                LimitGraceMicros = LimitGraceMicros,
                MaxReleases = options.MaxReleases,
            },
        };
        Network = new SimNetwork(Clock, Map, Stream(seed, 3)) { Routes = new SimRoutes(this, Stream(seed, 12)) };
        EventLog = new SimEventLog(Clock, Map, Stream(seed, 4))
        {
            OnStored = OnStored,
            KeepsOrder = options.AreAppendsOrdered,
        };
        Runs = new SimRuns(Clock, Network, Agents, Stream(seed, 5))
        {
            VariesOutputs = options.IsRemaking,
            LogsValues = options.HasValues,
        };
        User = new SimUser(this, Stream(seed, 6), options.IsUserSteady);
        Runs.Resume = options.IsResuming ? new SimResume(this, Stream(seed, 31)) : null;
        Snapshots = options.HasSnapshots ? new SimSnapshots(Stream(seed, 40), monitor) : null;
        Runs.Dynamic = options.IsDynamic ? new SimDynamic(this, Stream(seed, 61)) : null;
        Runs.Steering = options.IsSteered ? new SimSteering(this, Stream(seed, 101), options.HasServices) : null;
        Runs.Starts = new SimStarts(this);
        _policies = options.IsChangingPolicy ? new SimPolicies(this, Stream(seed, 80)) : null;
        _remakes = options.IsRemaking ? new SimRemakes(this, Stream(seed, 90)) : null;
        _retention = options.HasRetention ? new SimRetention(this, Stream(seed, 97)) : null;
        Runs.Survivors = options.HasSurvivors ? new SimSurvivors(this, Stream(seed, 95)) : null;
        Triggers = options.IsTriggering ? new SimTriggers(this, Stream(seed, 51)) : null;
        Workers = options.Workers > 0 ? new(this, Stream(seed, 99), options.Workers, options.Bag is not null) : null;
        PlanWork(Stream(seed, 7), Stream(seed, 21), options);
    }

    internal SimClock Clock { get; } = new();

    internal SimMap Map { get; }

    internal IReadOnlyList<SimAgent> Agents { get; }

    internal SimNetwork Network { get; }

    internal SimEventLog EventLog { get; }

    internal SimRuns Runs { get; }

    /// <summary>Null if the agents have no workers.</summary>
    internal SimWorkers? Workers { get; }

    internal SimUser User { get; }

    /// <summary>Adds and fires triggers; null in a run without them.</summary>
    internal SimTriggers? Triggers { get; }

    internal InvariantMonitor Monitor { get; }

    /// <summary>Measures view changes from when it is set; may be null.</summary>
    internal MembershipTraffic? Traffic { get; set; }

    internal ISimSigner Signer { get; }

    /// <summary>The snapshots and the archive; null if agents take none.</summary>
    internal SimSnapshots? Snapshots { get; }

    /// <inheritdoc cref="SimOptions.HasLeases"/>
    internal bool HasLeases { get; }

    /// <summary>The consensus rules.</summary>
    internal SwarmRules Rules { get; }

    /// <summary>Whether the first agent to get a run, once all have joined, loses the ability to append.</summary>
    internal bool MutesFirstRunner { get; set; }

    /// <summary>How many campaigns there are.</summary>
    internal int Campaigns { get; private set; }

    /// <summary>How many activities there are.</summary>
    internal int Activities { get; private set; }

    /// <summary>The number of inputs processed, without idle steps.</summary>
    internal long Steps { get; private set; }

    /// <summary>An independent random stream for each purpose, so that draws for one do not affect another.</summary>
    internal static Rng Stream(ulong seed, ulong purpose) => new(Rng.Mix(seed * 0x9E3779B97F4A7C15 + purpose));

    /// <summary>Starts every agent within the first two seconds.</summary>
    internal void Begin()
    {
        _policies?.Step();
        _remakes?.Step();
        _retention?.Step();
        Workers?.Step();
        Runs.Survivors?.Step();
        Triggers?.Step();
        foreach (SimAgent agent in Agents)
        {
            Clock.After(_rng.Below(2_000_000), () => StartIfDown(agent));
        }
    }

    /// <summary>Starts a new process of an agent. A running one becomes a zombie.</summary>
    internal void Start(SimAgent agent)
    {
        CoreSettings settings = new()
        {
            Capabilities = agent.Capabilities,
            PublicKey = Signer.KeyOf(agent.Id),
            Rules = Rules,
            Policy = _policy,
            HasCustomPolicy = _answers is not null,
            Endpoint = $"{agent.Id}:1",
            MayFound = agent.Index == 0,
            MaxBatch = _maxBatch,
            Protocol = agent.Protocol,
            RingSteps = _ringSteps,
            GossipsMembership = _gossipsMembership,
            SnapshotWork = Snapshots?.Work ?? 0,
            SnapshotIdleMicros = 500_000,
        };
        settings = _deadAfterMicros is { } timeout
            ? settings with { DeadAfterMicros = timeout } : settings with { ProgressMicros = 2_000_000 };
        AgentCore core = new(settings, agent.Id, _rng.Next(), header => Snapshots?.Open(header));
        StateImage? start = Snapshots?.StartOf(agent, settings);
        SimProcess process = new(agent, core, new SimTicks(_busyTickMicros), Clock, Step)
        {
            Filter = new SimInputFilter(
                agent.Index == 0 || start is not null ? new SharedVerifier(Signer, start) : _verifier ??= new(Signer)),
            NextEntry = (start?.Sequence ?? 0) + 1,
            OnForged = Monitor.OnForged,
        };
        agent.Processes.RemoveAll(earlier => !earlier.IsUp);
        agent.Processes.Add(process);
        Monitor.Trace($"{agent.Id} starts as process {process.Number}");
        process.Start();
        Workers?.OnStarted(process);
        if (start is not null)
        {
            process.Post(new AgentInput.SnapshotLoaded(start));
        }

        Network.Routes.OnStarted(process);
        EventLog.Read(process);
    }

    /// <summary>Takes an agent down for as long as a fault lasts, with its host or alone.</summary>
    internal void TakeDown(SimAgent agent, bool keepsPrograms = false)
    {
        if (!keepsPrograms)
        {
            agent.Programs.Clear();
        }

        agent.Downs++;
        agent.Faults.Begin(Clock.Now);
        agent.Processes.ForEach(process => process.Kill());
    }

    /// <summary>Brings it back, unless another fault keeps it down.</summary>
    internal void BringBack(SimAgent agent)
    {
        agent.Downs--;
        agent.Faults.End(Clock.Now);
        StartIfDown(agent);
    }

    /// <summary>Lets all processes resume reading the log.</summary>
    internal void ResumeReading()
    {
        foreach (SimAgent agent in Agents)
        {
            agent.Processes.ForEach(EventLog.Read);
        }
    }

    private void StartIfDown(SimAgent agent)
    {
        if (!agent.IsUp && agent.Downs == 0)
        {
            Start(agent);
        }
    }

    private void PlanWork(Rng rng, Rng controls, SimOptions options)
    {
        SimScale scale = options.Scale;
        if (options.Scenario is { } scenario)
        {
            Campaigns = scenario.Campaigns.Count;
            Activities = scenario.Campaigns.Sum(one => one.Entry.Graph.Activities.Count);
            scenario.SetUp(this);
            return;
        }

        if (options.Bag is { } bag)
        {
            Activities = scale.MaxActivities;
            Campaigns = bag.EveryMicros == 0 ? 1 : Activities;
            for (int i = 0; i < Campaigns; i++)
            {
                LogEntry.CampaignSubmitted part = Workload.Bag(i, Activities / Campaigns, bag);
                User.Plan(Workers?.AddTo(part) ?? part, bag.AtMicros + i * bag.EveryMicros);
            }

            return;
        }

        Campaigns = 1 + (int)rng.Below(3);
        int activities = scale.MinActivities + (int)rng.Below(scale.MaxActivities - scale.MinActivities + 1);
        bool hasControls = controls.Below(2) == 0;
        int resumed = 0;
        for (int i = 0; i < Campaigns; i++)
        {
            int share = i == Campaigns - 1 ? activities - Activities : activities / Campaigns;
            share = Math.Max(1, share);
            Activities += share;
            LogEntry.CampaignSubmitted campaign = Workload.Draw(rng, i, share);
            campaign = HasLeases ? Workload.WithLeases(campaign, rng) : campaign;
            campaign = Workers?.AddTo(campaign) ?? campaign;
            campaign = Runs.Survivors?.AddTo(campaign) ?? campaign;
            if (Runs.Resume is { } resume)
            {
                resumed += resume.Plan(campaign.Graph, 100_000 + rng.Below(10_000_000)) - 1;
                continue;
            }

            campaign = hasControls ? QueueControls.AddTo(campaign, controls) : campaign;
            campaign = Runs.Dynamic?.AddTo(campaign) ?? campaign;
            campaign = Runs.Steering?.AddTo(campaign) ?? campaign;
            User.Plan(campaign, 100_000 + rng.Below(10_000_000));
        }

        Campaigns += resumed;
    }

    private void OnStored(AgentInput.LogEntryRead entry)
    {
        Monitor.OnStored(entry);
        ResumeReading();
    }

    private void Step(SimProcess process, AgentInput input)
    {
        for (AgentInput? next = input; next is not null; next = _answers?.TakeImmediate())
        {
            StepOnce(process, next);
        }
    }

    private void StepOnce(SimProcess process, AgentInput input)
    {
        Steps += input is AgentInput.Idle ? 0 : 1;
        _outbox.Clear();
        input = input is AgentInput.LogEntryRead read ? Snapshots?.Complete(process, read) ?? input : input;
        process.Core.Step(input, process.LocalNow, _outbox);
        if (input is AgentInput.LogEntryRead entry)
        {
            Snapshots?.OnApplied(process, _outbox.Effects);
            Monitor.OnApplied(process, entry, _outbox.Effects);
        }

        foreach (Effect effect in _outbox.Effects)
        {
            Do(process, effect);
        }
    }

    private void Do(SimProcess process, Effect effect)
    {
        Monitor.Overlay.OnEffect(process, effect, Clock.Now);
        Traffic?.OnEffect(process, effect, Clock.Now);
        switch (effect)
        {
            case Effect.Send send:
                Send(process, send);
                break;
            case Effect.Sign { Draft: PeerMessage.Proposal proposal } when process.Agent.Behaviours.Count > 0
                && (proposal.Ballot == 0 || proposal.Batch.Proposer == process.Self):
                Clock.After(
                    process.Agent.Behaviours.Max(behaviour => behaviour.ProposalDelayMicros),
                    () => SignAltered(process, proposal));
                break;
            case Effect.Sign sign:
                Sign(process, sign);
                break;
            case Effect.Append append:
                Append(process, append);
                break;
            case Effect.Run { Order.IsAdopted: true } run:
                Runs.Adopt(process, run.Order);
                break;
            case Effect.Run run:
                MuteFirst(process);
                Monitor.OnRun(process, run.Order);
                Runs.Start(process, run.Order);
                Workers?.OnRun(process, run.Order);
                break;
            case Effect.Cancel cancel:
                Runs.Cancel(process, cancel);
                break;
            case Effect.Preempt preempt:
                Runs.Preempt(process, preempt);
                break;
            case Effect.Publish publish:
                Monitor.OnPublish(process, publish);
                process.Agent.Programs.Remove(publish.Activity, publish.Attempt);
                break;
            case Effect.Discard discard:
                process.Agent.Programs.Remove(discard.Activity, discard.Attempt);
                break;
            case Effect.Observe observe:
                Monitor.OnObserved(process, observe.Event);
                break;
            case Effect.Stop stop:
                Stop(process, stop.Reason);
                break;
            case Effect.LookUpData lookup:
                Runs.Fetches.LookUp(process, lookup);
                break;
            case Effect.Fetch fetch:
                Runs.Fetches.Fetch(process, fetch);
                break;
            case Effect.AskPolicy question:
                _answers!.OnQuestion(process, question);
                break;
            case Effect.ComputeRings compute:
                ComputeRings(process, compute.Task);
                break;
            case Effect.Prefetch or Effect.SaveSnapshot:
                break;
            default:
                throw Invariant.Unreachable(effect);
        }
    }

    /// <summary>Sends a message. A Byzantine agent may alter, redirect, repeat or drop it.</summary>
    internal void Send(SimProcess from, Effect.Send send)
    {
        IEnumerable<Effect.Send> messages = [send];
        foreach (IByzantineBehaviour behaviour in from.Agent.Behaviours)
        {
            messages = [.. messages.SelectMany(message => behaviour.Rewrite(from, message))];
        }

        foreach (Effect.Send message in messages)
        {
            Monitor.OnSent(from, message);
            if (_byName.TryGetValue(message.To, out SimAgent? to) && from.Self != default)
            {
                MemberKey self = from.Self;
                Network.Send(
                    from.Agent.Index,
                    to.Index,
                    message.Message,
                    () => Receive(to, new AgentInput.Peer(self, message.Message)));
            }
        }
    }

    private static void Receive(SimAgent to, AgentInput.Peer message)
    {
        if (to.Process is { IsUp: true } process)
        {
            to.Behaviours.ForEach(behaviour => behaviour.OnReceived(process, message.Message));
            process.Receive(message);
        }
    }

    private void Sign(SimProcess process, Effect.Sign sign)
    {
        Monitor.OnSigned(process, sign.Draft);
        AgentInput.Signed signed = new(sign.Draft, Signer.Sign(process.Agent.Id, sign.Statement));
        Clock.After(20 + _rng.Below(200), () => process.Post(signed));
    }

    private void SignAltered(SimProcess process, PeerMessage.Proposal proposal)
    {
        Digest swarm = process.Core.Queries.Swarm;
        Batch batch = process.Agent.Behaviours.Aggregate(
            proposal.Batch, (made, behaviour) => behaviour.Alter(process, proposal.Slot, made));
        SignedVote vote = proposal.Vote with { Batch = batch.DigestIn(swarm, proposal.Slot) };
        Sign(process, new Effect.Sign(proposal with { Batch = batch, Vote = vote }, Statement.Of(vote, swarm)));
    }

    // The delay models one core of a small machine.
    private void ComputeRings(SimProcess process, RingTask task)
    {
        AgentInput.RingsComputed computed = new(_rings.Finish(task));
        long micros = 500 + (task.Rows.Count * (task.Proposal is null ? task.Steps / 5 : 100));
        Clock.After(micros, () => process.Post(computed));
    }

    private void MuteFirst(SimProcess process)
    {
        if (MutesFirstRunner && process.Core.Queries.View.Members.Count == Agents.Count)
        {
            MutesFirstRunner = false;
            process.Agent.Mutes++;
            Monitor.Trace($"{process.Agent.Id} can no longer append");
        }
    }

    // A Byzantine agent does not append the proof against itself.
    private void Append(SimProcess process, Effect.Append append)
    {
        if (append.Event is not LogEntry.MemberBanned banned || banned.Proof.First.Voter.Agent != process.Agent.Id)
        {
            EventLog.Append(
                process.Agent,
                _hasRealId ? append.Event : StableSwarmId.Apply(append.Event),
                outcome => process.Post(new AgentInput.AppendCompleted(append.Number, outcome)));
        }
    }

    // A supervisor restarts the agent.
    private void Stop(SimProcess process, string reason)
    {
        Monitor.Trace($"{process.Agent.Id} process {process.Number} ends: {reason}");
        if (process.Agent.HasZombie)
        {
            process.Agent.ZombieEndedAt = Clock.Now;
        }

        process.Kill();
        if (process.Agent.Process == process)
        {
            Clock.After(SupervisorMicros, () => StartIfDown(process.Agent));
        }
    }
}
