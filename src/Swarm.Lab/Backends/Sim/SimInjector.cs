using Swarm.Simulation.Byzantine;
using Swarm.Simulation.World;

namespace Swarm.Lab.Backends.Sim;

/// <summary>Applies one fault to a simulated swarm, and observes whether it takes effect.</summary>
internal sealed class SimInjector(SimWorld world, PlannedFault fault)
{
    private const long ProbeMicros = 100_000;

    private static readonly ActivityOutcome s_diskFull =
        new ActivityOutcome.Failed(ErrorCode.DiskFull, "the disk is full", RunFigures.None);

    private readonly FaultSetup _setup = fault.Setup;
    private readonly SimAgent[] _agents = [.. fault.Targets.Select(index => world.Agents[index])];
    private readonly List<ObservedBehaviour> _behaviours = [];
    private Func<string?> _observe = () => null;
    private string? _evidence;
    private bool _isActive;
    private int _affectedRuns;

    /// <summary>What showed the fault's effect; null if nothing has.</summary>
    internal string? Evidence => _isActive ? _observe() ?? _evidence : _evidence;

    private int Permille => (int)Math.Round(_setup.Share * 1000);

    private long ByMicros => (long)_setup.By.TotalMicroseconds;

    /// <summary>Schedules its beginning and end, counted from now.</summary>
    internal void Schedule()
    {
        world.Clock.After((long)_setup.At.TotalMicroseconds, () =>
        {
            _observe = Observer();
            Apply(1);
            _isActive = true;

            // A later fault can remove the evidence, as a kill does that of a pause.
            world.Clock.After(ProbeMicros, () => _evidence = Evidence);
        });
        if (_setup.For is { } length)
        {
            world.Clock.After((long)(_setup.At + length).TotalMicroseconds, () =>
            {
                (_evidence, _isActive) = (Evidence, false);
                Apply(-1);
            });
        }
    }

    internal void OnRunEnded(SimAgent agent, ActivityOutcome outcome) =>
        _affectedRuns += _isActive && _agents.Contains(agent) && (_setup.Kind, outcome) is
            (FaultKind.DiskFull, ActivityOutcome.Failed { Code: ErrorCode.DiskFull })
            or (FaultKind.FailingJobs, ActivityOutcome.Failed { Code: ErrorCode.ExitCode })
            or (FaultKind.SlowDisk, ActivityOutcome.Succeeded { Figures.KeepMicros: > 0 }) ? 1 : 0;

    private static string? Counted(long count, string what) => count > 0 ? $"{count} {what}" : null;

    private Func<string?> Observer()
    {
        SimLink[] links =
            _setup.IsOfNetwork ? [.. fault.Links.Select(one => world.Network.Link(one.From, one.To))] : [];
        (long sent, long dropped) = (links.Sum(link => link.Sent), links.Sum(link => link.Dropped));
        (int entries, long began) = (world.EventLog.Entries.Count, world.Clock.Now);
        SimProcess[] processes = [.. _agents.Where(agent => agent.IsUp).Select(agent => agent.Process!)];
        long[] clocks = [.. processes.Select(process => process.LocalNow.Micros)];
        return _setup.Kind switch
        {
            FaultKind.Kill or FaultKind.Crash =>
                () => Counted(processes.Count(process => !process.IsUp), "processes ended"),
            FaultKind.Pause => () => Counted(
                processes.Count(process => process.IsUp && process.PausedUntil >= world.Clock.Now),
                "processes stood still"),
            FaultKind.KillBroker => () => world.EventLog.Entries.Count == entries ? "the log stored no entry" : null,
            FaultKind.Partition or FaultKind.Loss =>
                () => Counted(links.Sum(link => link.Dropped) - dropped, "messages were dropped"),
            FaultKind.CutLink or FaultKind.Firewall => () => Counted(
                fault.Links.Count(link =>
                    world.Network.Routes.Find(link.From, link.To) is { IsDialed: false } or { BrokenAt: not null }),
                "direct connections broke"),
            FaultKind.Delay => () => Counted(links.Sum(link => link.Sent) - sent, "messages were delayed"),
            FaultKind.DiskFull => () => Counted(_affectedRuns, "attempts found the disk full"),
            FaultKind.SlowDisk => () => Counted(_affectedRuns, "attempts stored their outputs late"),
            FaultKind.FailingJobs => () => Counted(_affectedRuns, "attempts failed"),
            FaultKind.ClockDrift => () => Counted(
                processes.Zip(clocks).Count(one => one.First.LocalNow.Micros - one.Second != world.Clock.Now - began),
                "clocks drifted"),
            FaultKind.Byzantine => () => Counted(_behaviours.Sum(one => one.Altered), "messages were altered"),
            _ => throw Invariant.Unreachable(_setup.Kind),
        };
    }

    // The sign is 1 to apply the fault and -1 to undo it.
    private void Apply(int sign)
    {
        if (_setup.Kind == FaultKind.KillBroker)
        {
            world.EventLog.Outages += sign;
            Excuse(world.EventLog.Faults, sign);
        }
        else if (_setup.IsRouted)
        {
            foreach ((int from, int to) in fault.Links)
            {
                world.Network.Routes.Block(from, to, sign);
            }
        }
        else if (_setup.IsOfNetwork)
        {
            ApplyToLinks(sign);
        }
        else
        {
            Array.ForEach(_agents, agent => ApplyTo(agent, sign));
        }

        world.ResumeReading();
    }

    private void ApplyToLinks(int sign)
    {
        foreach ((int from, int to) in fault.Links)
        {
            SimLink link = world.Network.Link(from, to);
            link.Cuts += _setup.Kind == FaultKind.Partition ? sign : 0;
            link.LossPermille += sign * Permille;
            link.ExtraMicros += sign * ByMicros;
            link.JitterMicros += sign * (long)_setup.Jitter.TotalMicroseconds;
            if (from == 0 || to == 0)
            {
                // The broker is on the first agent's host, and its connections need both directions.
                world.Agents[from + to].BrokerCuts += _setup.Kind == FaultKind.Partition ? sign : 0;
                TimeSpan mean = _setup.By + (_setup.Jitter / 2);
                world.Map.ExtraBrokerMicros[from + to] += sign * (long)mean.TotalMicroseconds / 2;
            }
        }

        foreach (SimAgent agent in world.Agents)
        {
            Excuse(agent.Faults, sign);
        }
    }

    private void ApplyTo(SimAgent agent, int sign)
    {
        switch (_setup.Kind)
        {
            case FaultKind.Kill or FaultKind.Crash when sign > 0:
                world.TakeDown(agent, keepsPrograms: _setup.Kind == FaultKind.Crash);
                break;
            case FaultKind.Kill or FaultKind.Crash:
                world.BringBack(agent);
                break;
            case FaultKind.Pause:
                Excuse(agent.Faults, sign);
                agent.Process!.PausedUntil =
                    world.Clock.Now + (sign < 0 ? 0 : (long)(_setup.For ?? TimeSpan.FromDays(365)).TotalMicroseconds);
                break;
            case FaultKind.DiskFull when sign > 0:
                agent.ForcedOutcomes.Add(s_diskFull);
                break;
            case FaultKind.DiskFull:
                agent.ForcedOutcomes.Remove(s_diskFull);
                break;
            case FaultKind.SlowDisk:
                agent.DiskMicros += sign * ByMicros;
                break;
            case FaultKind.FailingJobs:
                agent.FailPermille += sign * Permille;
                break;
            case FaultKind.ClockDrift:
                Excuse(agent.Faults, sign);
                agent.DriftPermille += sign * Permille;
                agent.Processes.ForEach(process => process.Drift(agent.DriftPermille));
                break;
            case FaultKind.Byzantine when sign > 0:
                _behaviours.Add(new ObservedBehaviour(NewBehaviour()));
                agent.IsByzantine = true;
                agent.Behaviours.Add(_behaviours[^1]);
                break;
            case FaultKind.Byzantine:
                agent.Behaviours.RemoveAll(behaviour => _behaviours.Contains(behaviour));
                break;
            default:
                throw Invariant.Unreachable(_setup.Kind);
        }
    }

    private IByzantineBehaviour NewBehaviour() => _setup.Behaviour switch
    {
        Behaviour.Equivocate => new Equivocator(2, true, new ByzantineSigner(world)),
        Behaviour.Silent => new SilentProposer(0),
        Behaviour.WithholdVotes => new VoteWithholder(),
        Behaviour.ForgeVotes => new VoteForger(new ByzantineSigner(world)),
        Behaviour.ZeroBids => new ZeroBids(),
        Behaviour.Greedy => new GreedyProposer(0, hidesName: false),
        _ => throw Invariant.Unreachable(_setup.Behaviour),
    };

    // Tells the checkers that a removal or a revocation may be justified.
    private void Excuse(FaultWindow window, int sign)
    {
        if (sign > 0)
        {
            window.Begin(world.Clock.Now);
        }
        else
        {
            window.End(world.Clock.Now);
        }
    }
}
