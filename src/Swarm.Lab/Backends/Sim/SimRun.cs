using System.Text;
using Swarm.Core.Messages;
using Swarm.Core.Views;
using Swarm.Simulation;
using Swarm.Simulation.Faults;
using Swarm.Simulation.Scenarios;
using Swarm.Simulation.World;

namespace Swarm.Lab.Backends.Sim;

/// <summary>One run in the simulator: forms the swarm, plays the workload and the faults, and records them.</summary>
internal sealed class SimRun
{
    private const long StepMicros = 50_000;
    private const long FormLimitMicros = 600_000_000;

    // Time for the agents to measure latencies and agree on rings.
    private const long WarmUpMicros = 6_000_000;

    private readonly RunPlan _plan;
    private readonly Action<string> _progress;
    private readonly CancellationToken _cancellationToken;
    private readonly Submission[] _workload;
    private readonly Dictionary<CampaignId, CampaignGraph> _accepted = [];
    private readonly Simulator _simulator;
    private readonly Dictionary<AgentId, string> _names;
    private readonly MembershipLog _members;
    private readonly List<JobEvent> _events = [];
    private readonly List<ExecutionRecord> _witness = [];
    private readonly SimInjector[] _injectors;
    private readonly SimAdvice _advice;
    private readonly SimOverlay? _overlay;
    private long _startMicros;
    private (long All, long Consensus) _sentBefore;
    private (long All, long Consensus)? _sentAtEnd;

    internal SimRun(RunPlan plan, Action<string> progress, CancellationToken cancellationToken)
    {
        (_plan, _progress, _cancellationToken) = (plan, progress, cancellationToken);
        Setup setup = plan.Setup;
        _advice = new SimAdvice(plan, cancellationToken);
        _overlay = setup.Rings is { } rings ? new SimOverlay(rings) : null;
        SimOptions options = new()
        {
            Scale = new SimScale(setup.Agents.Count, setup.Agents.Count, 0, 0, 0),
            Map = SimMap.Of([.. setup.Agents.Select(agent => agent.Site)], (from, to) => setup.Sites.Micros[from][to]),
            Scenario = new Scenario("experiment", [.. setup.Agents.Select(CapabilitiesOf)], []),
            Plan = FaultPlan.None,
            Rules = setup.Agreement.Rules,
            Protocol = setup.Agreement.Protocol ?? AgreementSetup.MaxProtocol,
            DeadAfterMicros = (long)setup.Agreement.DeadAfter.TotalMicroseconds,
            Policy = setup.Agreement.PolicyKind,
            CustomPolicy = _advice.CustomPolicy,
            IsUserSteady = true,
            HasRealId = true,
            BusyTickMicros = 10_000,
        };
        _simulator = new Simulator((ulong)plan.Seed, _overlay?.AddTo(options) ?? options);
        _workload = SimWorkload.Load(plan, World);
        _names = World.Agents.ToDictionary(agent => agent.Id, agent => plan.NameOf(agent.Index));
        _members = new MembershipLog(_names.Values);
        _injectors = [.. plan.Faults.Select(fault => new SimInjector(World, fault))];
    }

    private SimWorld World => _simulator.World;

    private TimeSpan Now => TimeSpan.FromMicroseconds(World.Clock.Now - _startMicros);

    private bool IsWorkDone => World.User.Ended == _workload.Length;

    private (long All, long Consensus) Sent => (World.Network.Messages, World.Network.AgreementMessages);

    internal RunRecord Run()
    {
        using IDisposable? policy = _advice.StartPolicy(_names);
        List<string> violations = [];
        try
        {
            Form();
            Play();
        }
        catch (SimulationException violated)
        {
            violations.Add(violated.Message.Split(" (replay")[0]);
        }

        (long all, long consensus) = _sentAtEnd ?? Sent;
        RunRecord run = new()
        {
            EndSeconds = Now.TotalSeconds,
            IsTimedOut = !IsWorkDone,
            Violations = violations,
            Faults =
            [
                .. _plan.Faults.Zip(_injectors, (fault, injector) => FaultRecord.Of(
                    _plan, fault, fault.Setup.At.TotalSeconds, (fault.Setup.At + fault.Setup.For)?.TotalSeconds,
                    injector.Evidence)),
            ],
            Messages = all - _sentBefore.All,
            ConsensusMessages = consensus - _sentBefore.Consensus,
            MovedBytes = (long)Math.Round(World.Runs.Fetches.Outputs!.Transfers.MovedBytes),
            Membership = _members.Events,
            Events = _events,
            Witness = _witness,
        };
        run = RunMeasurement.Measure(_plan, _workload, RunAudit.Check(run, [.. _accepted.Values], _ => true));
        return _advice.AddTo(_overlay?.AddTo(run) ?? run);
    }

    private Capabilities CapabilitiesOf(AgentSetup agent) => new(
        ["noop"], agent.Tags, [SimWorkload.AliasOf(_plan.Setup, agent.Name)],
        new Resources(agent.Cores * 1000, (long)agent.MemoryMib << 20), (int)Math.Round(agent.Speed * 1000));

    private void Form()
    {
        World.Begin();
        int agents = World.Agents.Count;
        for (int joined = 0; joined < agents;)
        {
            joined = World.Agents.Count(agent => agent.Process?.Core.Queries.View.Members.Count == agents);
            Advance($"forming a swarm of {agents} agents");
            if (World.Clock.Now > FormLimitMicros)
            {
                throw World.Monitor.Violation("the swarm did not form");
            }
        }

        _advice.StartAdviser(World);
        for (long end = World.Clock.Now + WarmUpMicros; World.Clock.Now < end;)
        {
            Advance("warming up");
        }

        while (_overlay is not null && !SimOverlay.IsInstalled(World))
        {
            Advance("agreeing on rings");
            if (World.Clock.Now > FormLimitMicros)
            {
                throw World.Monitor.Violation("the swarm did not agree on rings");
            }
        }
    }

    private void Play()
    {
        (_startMicros, _sentBefore) = (World.Clock.Now, Sent);
        _overlay?.Begin(World);
        World.Monitor.OnEntry = OnEntry;
        World.Runs.Witness = OnExecution;
        foreach ((TimeSpan at, CampaignGraph graph, _) in _workload)
        {
            World.User.Plan(
                new LogEntry.CampaignSubmitted(graph, Digest.Of(Encoding.UTF8.GetBytes(graph.Id.Text))),
                (long)at.TotalMicroseconds);
        }

        Array.ForEach(_injectors, injector => injector.Schedule());
        int jobs = _workload.Sum(one => one.Graph.Activities.Count);
        while (IsWorkDone ? !IsSettled() : Now < _plan.Setup.Timeout)
        {
            Advance($"{Now.TotalSeconds:0} s, {World.Monitor.Completed} of {jobs} jobs");
            _sentAtEnd ??= IsWorkDone ? Sent : null;
        }
    }

    private bool IsSettled() => Now > _plan.LastFaultEvent + _plan.SettleLimit
        || (Now > _plan.LastFaultEvent && _injectors.All(injector => injector.Evidence is not null)
            && _plan.IsFinalView(_members.IsMember) && (_overlay is null || SimOverlay.IsViewSpread(World)));

    private void Advance(string state)
    {
        _cancellationToken.ThrowIfCancellationRequested();
        _progress(state);
        _simulator.Rest(StepMicros);
        _advice.Poll();
    }

    private void OnEntry(long storedMicros, IReadOnlyList<AgentEvent> events)
    {
        double seconds = (storedMicros - _startMicros) / 1e6;
        foreach (AgentEvent seen in events)
        {
            switch (seen)
            {
                case AgentEvent.ViewChanged changed:
                    _overlay?.OnView(seconds, changed.View.Epoch);
                    _members.OnView(seconds, changed.View.Members.Select(member => _names[member.Agent]));
                    break;
                case AgentEvent.CampaignAccepted accepted:
                    _accepted[accepted.Graph.Id] = accepted.Graph;
                    break;
                case AgentEvent.CampaignChanged { Change: { Activity: >= 0 } change }:
                    _events.Add(new JobEvent(
                        seconds, change.Campaign.Text, _accepted[change.Campaign].Activities[change.Activity].Name,
                        change.State, change.Attempt.Number, change.Agent is { } agent ? _names[agent] : "",
                        change.Code, (change.Figures?.RunMicros ?? 0) / 1e6));
                    break;
                default:
                    break;
            }
        }
    }

    private void OnExecution(SimAgent agent, RunOrder order, ActivityOutcome? outcome)
    {
        if (outcome is null or ActivityOutcome.Succeeded)
        {
            _witness.Add(new ExecutionRecord(
                order.Activity.Campaign.Text, order.Spec.Name, order.Attempt.Number, _names[agent.Id], agent.Started,
                IsEnd: outcome is not null));
        }

        if (outcome is not null)
        {
            Array.ForEach(_injectors, injector => injector.OnRunEnded(agent, outcome));
        }
    }
}
