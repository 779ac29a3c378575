using Swarm.Core.Primitives;
using Swarm.Core.Views;
using Swarm.Simulation.Byzantine;

namespace Swarm.Simulation.World;

/// <summary>A simulated agent: its identity, machine, disk and active faults. It outlives its processes.</summary>
internal sealed class SimAgent(int index, Capabilities capabilities)
{
    internal int Index { get; } = index;

    internal AgentId Id { get; } = AgentId.Parse($"agent-{index}");

    internal Capabilities Capabilities { get; } = capabilities;

    /// <summary>Its processes, newest last. An older one may not know yet that it was replaced.</summary>
    internal List<SimProcess> Processes { get; } = [];

    /// <summary>Its newest process, which its peers reach; null before the first.</summary>
    internal SimProcess? Process => Processes.Count > 0 ? Processes[^1] : null;

    /// <summary>Whether its newest process is running.</summary>
    internal bool IsUp => Process is { IsUp: true };

    /// <summary>Whether a replaced process is still running. Peers reach only the newest.</summary>
    internal bool HasZombie => Processes.Count(process => process.IsUp) > 1;

    /// <summary>When a replaced process last ended.</summary>
    internal long ZombieEndedAt { get; set; } = long.MinValue / 2;

    /// <summary>The highest protocol version that its next process supports.</summary>
    internal int Protocol { get; set; } = ProtocolVersion.Latest;

    /// <summary>The number of processes started.</summary>
    internal int Started { get; set; }

    /// <summary>How many attempts were started here.</summary>
    internal int Runs { get; set; }

    internal SimPrograms Programs { get; } = new();

    /// <summary>How many faults keep it down.</summary>
    internal int Downs { get; set; }

    /// <summary>The activities whose outputs are on its disk, which survives restarts.</summary>
    internal HashSet<ActivityId> Holds { get; } = [];

    /// <summary>How many faults keep it from the broker.</summary>
    internal int BrokerCuts { get; set; }

    /// <summary>How many faults keep it from writing to the log, though it reads it.</summary>
    internal int Mutes { get; set; }

    /// <summary>Its extra delay in reading the log.</summary>
    internal long ReadLagMicros { get; set; }

    /// <summary>Its delay before processing inputs.</summary>
    internal long ThinkMicros { get; set; } = 20;

    /// <summary>By how many thousandths its clock runs fast; negative for slow.</summary>
    internal int DriftPermille { get; set; }

    /// <summary>How much longer its disk takes for what a run fetches or leaves.</summary>
    internal long DiskMicros { get; set; }

    /// <summary>Outcomes that end its runs at once; empty for normal runs.</summary>
    internal List<ActivityOutcome> ForcedOutcomes { get; } = [];

    /// <summary>How many of a thousand of its runs fail at once.</summary>
    internal int FailPermille { get; set; }

    /// <summary>Whether it ever had a forced outcome.</summary>
    internal bool HadForcedOutcomes { get; set; }

    /// <summary>How many times it equivocated.</summary>
    internal int Equivocations { get; set; }

    /// <summary>The rewrites of its outgoing messages; empty for an honest agent.</summary>
    internal List<IByzantineBehaviour> Behaviours { get; } = [];

    /// <summary>Whether it was ever Byzantine; if so, others may reject its messages.</summary>
    internal bool IsByzantine { get; set; }

    /// <summary>The faults that justify treating it as lost.</summary>
    internal FaultWindow Faults { get; } = new();
}
