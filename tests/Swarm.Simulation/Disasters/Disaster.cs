using Swarm.Core.Views;
using Swarm.Simulation.Faults;

namespace Swarm.Simulation.Disasters;

/// <summary>A disaster that many seeds are put through, and how large the swarm is that it befalls.</summary>
/// <param name="Name">Its name in the figures.</param>
/// <param name="Agents">How many agents.</param>
/// <param name="Activities">How many activities, of one campaign.</param>
/// <param name="Faults">What goes wrong, given the agents' sites and a number of its own.</param>
internal sealed record Disaster(
    string Name, int Agents, int Activities, Func<int, ulong, IReadOnlyList<Fault>> Faults)
{
    /// <summary>How long after the last fault that ends everything must have ended.</summary>
    internal const long SettledMicros = 1_000_000;

    /// <summary>The whole life of a run: faults that last so long never end.</summary>
    internal const long ForEver = 100_000_000_000;

    // As daemons do.
    private const long BusyTickMicros = 5_000;

    /// <summary>What the swarm has to do.</summary>
    internal SimBag Bag { get; init; } = new(500, 10_000_000, 2);

    /// <summary>How it agrees.</summary>
    internal SwarmRules Rules { get; init; } = SwarmRules.Default;

    /// <summary>How long the run lasts at least.</summary>
    internal long LastsMicros { get; init; } = SettledMicros;

    /// <summary>The same with another way to agree.</summary>
    internal Disaster By(AgreementMode mode, int seats) => this with
    {
        Name = $"{Name}.{mode.ToString().ToLowerInvariant()}",
        Rules = new SwarmRules(mode, seats),
    };

    /// <summary>How a seed of it is run.</summary>
    internal SimOptions OptionsFor(ulong seed) => new()
    {
        Scale = new SimScale(Agents, Agents, Activities, Activities, 0),
        Bag = Bag,
        Rules = Rules,
        BusyTickMicros = BusyTickMicros,
        IsUserSteady = true,
        Plan = new FaultPlan(Faults(Agents, seed), LastsMicros),
    };
}
