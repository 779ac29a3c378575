using Swarm.Core.Views;
using Swarm.Simulation.Faults;

namespace Swarm.Simulation.FaultScenarios;

/// <summary>A fault scenario that is run with many seeds.</summary>
/// <param name="Name">Its name in the metrics.</param>
/// <param name="Agents">The number of agents.</param>
/// <param name="Activities">The number of activities, in one campaign.</param>
/// <param name="Faults">Creates the faults from the number of agents and the seed.</param>
internal sealed record FaultScenario(
    string Name, int Agents, int Activities, Func<int, ulong, IReadOnlyList<Fault>> Faults)
{
    /// <summary>How long after the last fault that ends everything must have ended.</summary>
    internal const long SettledMicros = 1_000_000;

    /// <summary>The duration of a fault that never ends.</summary>
    internal const long Forever = 100_000_000_000;

    // The tick interval of real agents.
    private const long BusyTickMicros = 5_000;

    /// <summary>The workload.</summary>
    internal SimBag Bag { get; init; } = new(500, 10_000_000, 2);

    /// <summary>The consensus rules.</summary>
    internal SwarmRules Rules { get; init; } = SwarmRules.Default;

    /// <summary>The minimum duration of the run.</summary>
    internal long LastsMicros { get; init; } = SettledMicros;

    /// <summary>A copy with another agreement mode and committee size.</summary>
    internal FaultScenario By(AgreementMode mode, int seats) => this with
    {
        Name = $"{Name}.{mode.ToString().ToLowerInvariant()}",
        Rules = new SwarmRules(mode, seats),
    };

    /// <summary>Whether each agent's appends arrive in order, as a real agent's do without faults.</summary>
    internal bool AreAppendsOrdered { get; init; }

    /// <summary>The simulation options for a seed.</summary>
    internal SimOptions OptionsFor(ulong seed) => new()
    {
        Scale = new SimScale(Agents, Agents, Activities, Activities, 0),
        Bag = Bag,
        Rules = Rules,
        BusyTickMicros = BusyTickMicros,
        AreAppendsOrdered = AreAppendsOrdered,
        IsUserSteady = true,
        Plan = new FaultPlan(Faults(Agents, seed), LastsMicros),
    };
}
