using Swarm.Core.Primitives;
using Swarm.Simulation.Byzantine;
using Swarm.Simulation.World;

namespace Swarm.Simulation.Faults;

/// <summary>Draws random faults of every kind, within the protocol's fault model.</summary>
internal sealed class FaultGenerator
{
    private readonly Rng _rng;
    private readonly SimMap _map;
    private readonly long _end;
    private readonly int[] _byzantine;
    private readonly HashSet<int> _dead = [];

    internal FaultGenerator(Rng rng, SimMap map, long end)
    {
        _rng = rng;
        _map = map;
        _end = end;
        _byzantine = DrawByzantine();
    }

    /// <summary>One factory for each kind of fault that applies to this swarm.</summary>
    internal IEnumerable<Func<Fault>> Factories =>
        _map.Agents == 1 ? [.. AnySwarm]
            : _byzantine.Length == 0 ? [.. AnySwarm, .. MultiAgent] : [.. AnySwarm, .. MultiAgent, .. Byzantine];

    private IEnumerable<Func<Fault>> AnySwarm =>
    [
        () => Timed((at, length) => new AgentFaults.Crash(at, length, Agent())),
        () => Timed((at, length) => new AgentFaults.DiskLoss(at, length, Agent())),
        () => Timed((at, length) => new AgentFaults.Pause(at, length, Agent())),
        () => Timed((at, length) => new AgentFaults.Pause(at, Math.Min(length, 200_000 + Below(500_000)), Agent())),
        () => Timed((at, length) => new AgentFaults.Zombie(at, length, Agent())),
        () => Timed((at, length) => new AgentFaults.ClockDrift(at, length, Agent(), (int)Below(100) - 50)),
        () => Timed((at, length) => new AgentFaults.SlowAgent(at, length, Agent(), 1_000 + Below(40_000))),
        () => Timed((at, length) => new AgentFaults.Departure(at, length, Agent())),
        () => Timed((at, length) => new BrokerFaults.Outage(at, length)),
        () => Timed((at, length) => new BrokerFaults.BrokerCut(at, length, Agent())),
        () => Timed((at, length) => new BrokerFaults.Mute(at, length, Agent())),
        () => Timed((at, length) => new BrokerFaults.ReadLag(at, length, Agent(), 10_000 + Below(2_000_000))),
        () => Timed((at, length) => new BrokerFaults.SlowAppends(at, length, 1_000 + Below(300_000))),
        () => Timed((at, length) => new BrokerFaults.UnknownAppends(at, length, 20 + (int)Below(400))),
        () => Timed((at, length) => new BrokerFaults.BrokerClock(at, length, 1_000 + Below(2_000_000))),
        () => Timed((at, length) => new RunFaults.FailingRuns(at, length, 10 + (int)Below(300))),
        () => Timed((at, length) => new RunFaults.HungRuns(at, length, 10 + (int)Below(200))),
        () => Timed((at, length) => new RunFaults.StuckRuns(at, length, 10 + (int)Below(100))),
        () => Timed((at, length) => new RunFaults.SlowDisk(at, length, Agent(), 50_000 + Below(4_000_000))),
    ];

    private IEnumerable<Func<Fault>> MultiAgent =>
    [
        () => Timed((at, length) => new LinkFaults.Loss(at, length, 5 + (int)Below(45))),
        () => Timed((at, length) => new LinkFaults.Loss(at, length, 50 + (int)Below(250))),
        () => Timed((at, length) => new LinkFaults.Delay(at, length, 10_000 + Below(150_000))),
        () => Timed((at, length) => new LinkFaults.Duplication(at, length, 10 + (int)Below(300))),
        () => Timed((at, length) => new LinkFaults.Reordering(at, length, 1_000 + Below(300_000))),
        () => Timed((at, length) => new LinkFaults.Partition(at, length, Sides(), Below(2) == 0)),
        () => Timed((at, length) => new LinkFaults.OneWayPartition(at, length, Sides())),
        () => Timed((at, length) => new LinkFaults.CloggedLink(at, length, Agent(), Agent())),
        () => Timed((at, length) => new LinkFaults.GrayLink(
            at, length, Agent(), Agent(), 300 + (int)Below(600), Below(400_000))),
        () => Timed((at, length) => new AgentFaults.SiteLoss(at, length, _map.SiteOf(Agent()))),
        () => Timed((at, length) => new AgentFaults.Death(at, length, Agent())),
        () => Timed((at, length) => new RunFaults.FastFailing(at, length, Agent(), ForcedOutcome())),
        () => Timed((at, length) => new BrokerFaults.Parrot(at, length, Agent())),
    ];

    private IEnumerable<Func<Fault>> Byzantine =>
    [
        () => Timed((at, length) => new ByzantineFaults.LyingBids(at, length, ByzantineAgent())),
        () => Timed((at, length) => new ByzantineFaults.SilentTurns(at, length, ByzantineAgent(), (int)Below(3))),
        () => Timed((at, length) => new ByzantineFaults.Equivocation(
            at, length, ByzantineAgent(), 1 + (int)Below(RecipientGroups.Count), Below(3) == 0)),
        () => Timed((at, length) => new ByzantineFaults.WithheldVotes(at, length, ByzantineAgent())),
        () => Timed((at, length) => new ByzantineFaults.ForgedVotes(at, length, ByzantineAgent())),
        () => Timed((at, length) => new ByzantineFaults.Replay(at, length, ByzantineAgent())),
        () => Timed((at, length) => new BrokerFaults.Forgery(at, length, ByzantineAgent())),
        () => Timed((at, length) => new ByzantineFaults.LyingLocks(at, length, ByzantineAgent(), Below(2) == 0)),
    ];

    /// <summary>Whether the fault is within the model: at most f agents may fail permanently.</summary>
    internal bool IsTolerable(Fault fault) => fault switch
    {
        AgentFaults.Death death => death.Agent != 0 && _dead.Count < (_map.Agents - 1) / 3 && _dead.Add(death.Agent),
        LinkFaults.CloggedLink link => link.From != link.To,
        LinkFaults.GrayLink link => link.From != link.To,
        _ => true,
    };

    private T Timed<T>(Func<long, long, T> make)
    {
        long at = Below(_end * 4 / 5);
        long most = Below(3) switch { 0 => 1_500_000, 1 => 8_000_000, _ => 20_000_000 };
        return make(at, Math.Min(_end - at, 50_000 + Below(most)));
    }

    private int[] DrawByzantine()
    {
        int faults = (_map.Agents - 1) / 3;
        return [.. Enumerable.Range(0, faults).Select(_ => Agent()).Distinct()];
    }

    // Some runs are released unstarted: a full disk is the machine's fault, not the activity's.
    private ActivityOutcome ForcedOutcome() => Below(4) == 0
        ? new ActivityOutcome.Released(ErrorCode.Draining, "not now")
        : SimRuns.ExitWith(1, RunFigures.None);

    private int Sides() => (int)Below((1 << _map.Agents) - 1) + 1;

    private int Agent() => (int)Below(_map.Agents);

    private int ByzantineAgent() => _byzantine[Below(_byzantine.Length)];

    private long Below(long bound) => _rng.Below(bound);
}
