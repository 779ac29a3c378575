using Swarm.Core.Messages;
using Swarm.Core.Primitives;

namespace Swarm.Core.Policies;

/// <summary>
/// Searches for the order of jobs with the lowest <see cref="PlanCost"/>. An order becomes a plan by conservative
/// backfilling: each job takes the gap that ends it first without moving a job before it. The search tries some
/// priority rules, then moves single jobs. Its effort is counted in steps, never in time, so it is deterministic.
/// </summary>
internal sealed class PlanSearch
{
    // A move may make the cost this much worse at first, in order to leave a local minimum.
    private const double InitialThreshold = 0.004;
    private const int MovesPerPair = 8;
    private const int StepsPerJob = 24;

    private readonly PlanJob[] _jobs;
    private readonly PlanAgent[] _agents;
    private readonly ResourceProfile[] _profiles;
    private readonly PlanCost _cost;
    private readonly bool _hasPriorities;
    private readonly long[] _starts;
    private readonly long[] _ends;
    private readonly int[] _places;

    internal PlanSearch(ObjectiveWeights weights, PlanJob[] jobs, PlanAgent[] agents)
    {
        (_jobs, _agents) = (jobs, agents);
        _profiles = [.. agents.Select(agent => new ResourceProfile(agent, jobs.Length))];
        _cost = new PlanCost(weights, jobs, agents);
        _hasPriorities = jobs.Any(job => job.Priority != jobs[0].Priority);
        (_starts, _ends, _places) = (new long[jobs.Length], new long[jobs.Length], new int[jobs.Length]);
    }

    /// <summary>The work done so far. A step takes a few nanoseconds.</summary>
    internal long Steps { get; private set; }

    /// <summary>The best plan found, in order of the starts.</summary>
    /// <param name="order">The indexes of all jobs: the order to improve.</param>
    /// <param name="maxSteps">When to stop. With 0 the order is kept.</param>
    /// <param name="rng">Chooses the moves.</param>
    internal IReadOnlyList<PlannedRun> Improve(int[] order, long maxSteps, Rng rng)
    {
        int[] best = [.. order];
        double least = Evaluate(best);
        bool isWaiting = Array.Exists(_starts, start => start > 0);
        if (isWaiting && Steps < maxSteps)
        {
            foreach (int[] rule in Rules().TakeWhile(_ => Steps < maxSteps))
            {
                double cost = Evaluate(rule);
                (best, least) = cost < least ? (rule, cost) : (best, least);
            }

            Anneal(best, least, maxSteps, rng);
            Evaluate(best);
        }

        return [.. best.Select(job => new PlannedRun(job, _places[job], _starts[job], _ends[job]))
            .OrderBy(run => run.StartMicros)];
    }

    private IEnumerable<int[]> Rules()
    {
        IEnumerable<int> all = Enumerable.Range(0, _jobs.Length);
        yield return [.. all];
        yield return [.. all.OrderByDescending(job => _jobs[job].Micros + _jobs[job].TailMicros)];
        yield return [.. all.OrderByDescending(_cost.AreaOf)];
        yield return [.. all.OrderByDescending(job => _cost.AreaOf(job) / _jobs[job].Micros)];
        yield return [.. all.OrderBy(_cost.AreaOf)];
    }

    // Threshold accepting (Dueck and Scheuer, 1990). It leaves the best order in its argument.
    private void Anneal(int[] best, double least, long maxSteps, Rng rng)
    {
        (int[] current, int[] moved, double cost) = ([.. best], new int[best.Length], least);
        long maxMoves = (long)MovesPerPair * best.Length * (best.Length - 1);
        for (long move = 0; move < maxMoves && Steps < maxSteps; move++)
        {
            current.CopyTo(moved, 0);
            Move(moved, rng);
            double left = 1 - Math.Max((double)move / maxMoves, (double)Steps / maxSteps);
            double next = Evaluate(moved);
            if (next <= cost + (InitialThreshold * left / Math.Sqrt(best.Length)))
            {
                (current, moved, cost) = (moved, current, next);
            }

            if (cost < least)
            {
                least = cost;
                current.CopyTo(best, 0);
            }
        }
    }

    private static void Move(int[] order, Rng rng)
    {
        (int from, int to) = ((int)rng.Below(order.Length), (int)rng.Below(order.Length - 1));
        to += to >= from ? 1 : 0;
        int job = order[from];
        if (rng.Below(2) == 0)
        {
            order[from] = order[to];
        }
        else
        {
            Array.Copy(order, from < to ? from + 1 : to, order, from < to ? from : to + 1, Math.Abs(to - from));
        }

        order[to] = job;
    }

    private double Evaluate(int[] order)
    {
        if (_hasPriorities)
        {
            ApplyPriorities(order);
        }

        foreach (ResourceProfile profile in _profiles)
        {
            profile.Reset();
        }

        foreach (int job in order)
        {
            Place(job);
        }

        return _cost.Of(_starts, _ends);
    }

    private void Place(int index)
    {
        PlanJob job = _jobs[index];
        _ends[index] = long.MaxValue;
        foreach (int agent in job.Agents)
        {
            long micros = Math.Max(1, job.Micros * 1000 / _agents[agent].SpeedPermille);
            long start = _profiles[agent].EarliestStart(job.Needs, micros);
            Steps += 1 + _profiles[agent].Count;
            if (start + micros < _ends[index])
            {
                (_starts[index], _ends[index], _places[index]) = (start, start + micros, agent);
            }
        }

        Steps += StepsPerJob;
        _profiles[_places[index]].Take(job.Needs, _starts[index], _ends[index] - _starts[index]);
    }

    // Each owner keeps its positions in the order, and fills them by priority.
    private void ApplyPriorities(int[] order)
    {
        Steps += StepsPerJob * order.Length;
        foreach (IGrouping<int, int> own in Enumerable.Range(0, order.Length).ToLookup(at => _jobs[order[at]].Owner))
        {
            int[] sorted = [.. own.Select(at => order[at]).OrderByDescending(job => _jobs[job].Priority)];
            foreach ((int at, int job) in own.Zip(sorted))
            {
                order[at] = job;
            }
        }
    }
}
