namespace Swarm.Simulation.Scheduling;

/// <summary>The result of a workflow on a fleet.</summary>
/// <param name="MakespanSeconds">From submission to completion.</param>
/// <param name="Attempts">The number of attempts that each agent started.</param>
/// <param name="BusySeconds">Each agent's core time for transfers and runs.</param>
/// <param name="LatencySeconds">For each attempt, from ready to started.</param>
/// <param name="MovedBytes">The bytes transferred.</param>
public sealed record FleetResult(
    double MakespanSeconds,
    IReadOnlyList<int> Attempts,
    IReadOnlyList<double> BusySeconds,
    IReadOnlyList<double> LatencySeconds,
    double MovedBytes)
{
    /// <summary>The mean time from ready to started, in seconds.</summary>
    public double MeanLatencySeconds => LatencySeconds.DefaultIfEmpty(0).Average();

    /// <summary>Jain's index of some shares: 1 when all are equal, 1/n when one has all.</summary>
    public static double Jain(IEnumerable<double> shares)
    {
        double[] all = [.. shares];
        double sum = all.Sum();
        return sum == 0 ? 1 : sum * sum / (all.Length * all.Sum(share => share * share));
    }

    /// <summary>The total idle core time during the workflow.</summary>
    public double IdleSeconds(Fleet fleet) =>
        fleet.Agents.Sum(agent => agent.Cores) * MakespanSeconds - BusySeconds.Sum();

    /// <summary>Jain's index of the agents' utilization.</summary>
    public double JainOfUtilization(Fleet fleet) =>
        Jain(BusySeconds.Select((busy, i) => busy / fleet.Agents[i].Cores));
}
