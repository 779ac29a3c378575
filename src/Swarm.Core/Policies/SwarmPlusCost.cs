namespace Swarm.Core.Policies;

/// <summary>
/// The SWARM+ cost of an activity at an agent, from its resource share, its run time, the data nodes that the agent
/// reaches and the agent's load. It is kept as published, oddities included, as a baseline. An agent reaches data if it
/// holds it; terms that Swarm does not measure (disks, back-end quality) are omitted.
/// </summary>
internal static class SwarmPlusCost
{
    private const double ThetaSeconds = 20;
    private const double LongFactor = 0.75;
    private const double ShortFactor = 1.5;
    private const double ShortSeconds = 5;
    private const double MinThetaSeconds = 5;
    private const double Dominant = 1.5;
    private const double Minor = 0.7;

    /// <summary>The cost, without a unit; lower is better.</summary>
    internal static double Of(ReadyWork work, Candidate candidate)
    {
        double cost = Math.Round(Share(work, candidate) * Time(work) * Reach(work, candidate) * 100, 2);
        return cost * (1 + Math.Pow(candidate.Worker.LoadPermille / 1000.0, 1.5));
    }

    // The weighted mean of the resource shares, with more weight on the dominant resource, plus the largest share
    // squared.
    private static double Share(ReadyWork work, Candidate candidate)
    {
        Resources needs = work.Spec.Resources;
        Resources total = candidate.Worker.Offered;
        (double Raw, double Total, double Weight)[] kinds =
        [
            (needs.Cores, total.Cores, 0.4),
            (needs.MemoryBytes / (double)(1L << 30), total.MemoryBytes / (double)(1L << 30), 0.3),
            (needs.Gpus, total.Gpus, 0.1),
        ];
        double most = kinds.Max(kind => kind.Raw);
        double sum = 0;
        double weights = 0;
        double largest = 0;
        foreach ((double raw, double all, double plain) in kinds)
        {
            double weight = plain * (raw == most ? Dominant : Minor);
            double share = all > 0 ? raw / all : 0;
            sum += weight * share;
            weights += weight;
            largest = Math.Max(largest, share);
        }

        return sum / weights + largest * largest;
    }

    private static double Time(ReadyWork work)
    {
        double seconds = work.ExpectedMicros / 1e6;
        double theta = seconds > ThetaSeconds ? Math.Max(MinThetaSeconds, LongFactor * ThetaSeconds)
            : seconds <= ShortSeconds ? ShortFactor * ThetaSeconds : ThetaSeconds;
        return seconds > theta ? 1.5 + (seconds - theta) / theta : 1 + seconds / theta * (seconds / theta);
    }

    private static double Reach(ReadyWork work, Candidate candidate)
    {
        IReadOnlyList<AgentId> holders = work.Holders();
        if (holders.Count == 0)
        {
            return 1;
        }

        double kappa = holders.Distinct().Count() > 1 ? 1.5 : 0.5;
        double reached = holders.Count(holder => holder == candidate.Worker.Agent) / (double)holders.Count;
        return 1 + kappa * (1 - reached);
    }
}
