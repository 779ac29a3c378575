namespace Swarm.Simulation.Scenarios;

/// <summary>Where an activity ran, and when it became ready and started, in seconds.</summary>
internal sealed record ScenarioTimes(string Agent, double Ready, double Start)
{
    /// <summary>How long it waited.</summary>
    internal double Wait => Start - Ready;
}
