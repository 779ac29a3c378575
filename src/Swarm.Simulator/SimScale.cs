namespace Swarm.Simulation;

/// <summary>The size ranges of random runs.</summary>
/// <param name="MinAgents">The minimum number of agents.</param>
/// <param name="MaxAgents">The maximum number of agents.</param>
/// <param name="MinActivities">The minimum number of activities over all campaigns.</param>
/// <param name="MaxActivities">The maximum number of activities.</param>
/// <param name="MinFaultKinds">The minimum number of kinds of faults.</param>
public sealed record SimScale(
    int MinAgents, int MaxAgents, int MinActivities, int MaxActivities, int MinFaultKinds)
{
    /// <summary>The command-line flag that selects it.</summary>
    public string Flag => MinAgents < 4 ? " --small" : "";

    /// <summary>One to seven agents, with or without faults. A hundred runs take seconds.</summary>
    public static SimScale Small { get; } = new(1, 7, 1, 60, 0);

    /// <summary>What counts as a schedule: 4 to 10 agents, at least 50 activities and two kinds of faults.</summary>
    public static SimScale Schedule { get; } = new(4, 10, 50, 110, 2);
}
