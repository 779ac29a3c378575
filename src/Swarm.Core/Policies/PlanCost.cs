using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.Policies;

/// <summary>
/// The cost of a plan: the weighted sum of the logarithms of five times. With equal weights, one percent of one
/// objective is thus worth one percent of another, whatever their scales (docs/design/scheduling.md).
/// </summary>
internal sealed class PlanCost
{
    // Many plans have the same makespan. Of those, the one that does more work early leaves room for new arrivals.
    private const double MakespanTieBreak = 0.1;

    private readonly ObjectiveWeights _weights;
    private readonly IReadOnlyList<PlanJob> _jobs;
    private readonly double[] _shares;
    private readonly double[] _ownerMicros;
    private readonly double[] _aloneMicros;
    private readonly long _busyMicros;

    internal PlanCost(ObjectiveWeights weights, IReadOnlyList<PlanJob> jobs, IReadOnlyList<PlanAgent> agents)
    {
        (_weights, _jobs) = (weights, jobs);
        ResourceSum total = agents.Aggregate(default(ResourceSum), (sum, agent) => sum.Plus(agent.Offered));
        _shares = [.. jobs.Select(job => ResourceSum.Of(job.Needs).ShareOf(total))];
        _busyMicros = agents.SelectMany(agent => agent.Runs).Select(run => run.Micros).DefaultIfEmpty().Max();
        _ownerMicros = new double[jobs.Max(job => job.Owner) + 1];
        _aloneMicros = new double[_ownerMicros.Length];
        foreach (IGrouping<int, int> own in Enumerable.Range(0, jobs.Count).GroupBy(job => jobs[job].Owner))
        {
            // With the swarm to itself, an owner's job ends after its run time, or after about half of all their work.
            double work = own.Sum(job => AreaOf(job));
            _aloneMicros[own.Key] = own.Sum(job => Math.Max(jobs[job].Micros, work / 2));
        }
    }

    /// <summary>A job's dominant share of the swarm, times its run time.</summary>
    internal double AreaOf(int job) => _shares[job] * _jobs[job].Micros;

    /// <summary>The cost of the jobs' starts and ends, which count from now.</summary>
    internal double Of(ReadOnlySpan<long> starts, ReadOnlySpan<long> ends)
    {
        (double makespan, double work, double completion, double waiting) = (_busyMicros, 0, 0, 0);
        Array.Clear(_ownerMicros);
        for (int i = 0; i < starts.Length; i++)
        {
            PlanJob job = _jobs[i];
            double wait = job.WaitedMicros + starts[i];
            makespan = Math.Max(makespan, ends[i] + job.TailMicros);
            work += _shares[i] * job.Micros * (starts[i] + ends[i]);
            completion += ends[i];
            waiting += wait * wait;
            _ownerMicros[job.Owner] += job.WaitedMicros + ends[i];
        }

        double slowdown = 0;
        for (int owner = 0; owner < _ownerMicros.Length; owner++)
        {
            slowdown += Math.Pow(_ownerMicros[owner] / Math.Max(1, _aloneMicros[owner]), 2);
        }

        return ((_weights.Makespan * Math.Log(1 + makespan))
            + ((_weights.Utilisation + (_weights.Makespan * MakespanTieBreak)) * Math.Log(1 + work))
            + (_weights.Throughput * Math.Log(1 + completion))
            + (_weights.Waiting * Math.Log(1 + waiting) / 2)
            + (_weights.Fairness * Math.Log(slowdown + double.Epsilon) / 2)) / _weights.Total;
    }
}
