namespace Swarm.Simulation.Scheduling;

/// <summary>The scheduling delays of a baseline.</summary>
/// <param name="LoopMicros">The polling interval; 0 for event-driven.</param>
/// <param name="DecisionMicros">The time that one decision takes.</param>
/// <param name="MaxPerLoop">The maximum number of decisions per poll.</param>
public sealed record FleetTiming(long LoopMicros, long DecisionMicros, int MaxPerLoop)
{
    /// <summary>An ideal scheduler with full knowledge and no delay.</summary>
    public static FleetTiming Omniscient { get; } = new(0, 0, int.MaxValue);

    /// <summary>
    /// SWARM+: agents poll every 0.5 s for jobs to propose and to start, and a decision takes three message delays.
    /// </summary>
    public static FleetTiming SwarmPlus(Fleet fleet) => new(500_000, 3 * fleet.LatencyMicros, 20);

    /// <summary>The same polling, and six sampling rounds of 165 ms.</summary>
    public static FleetTiming Snow { get; } = new(500_000, 6 * 165_000, 20);
}
