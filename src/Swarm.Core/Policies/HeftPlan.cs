using Swarm.Core.Views;

namespace Swarm.Core.Policies;

/// <summary>
/// A static schedule of a whole campaign. Activities are taken by upward rank, including transfers, and each goes into
/// the gap in which it finishes first (HEFT with insertion: Topcuoglu, Hariri, Wu, IEEE TPDS 13(3), 2002). As in a real
/// agent, a core runs nothing while it stages data.
/// </summary>
internal sealed class HeftPlan
{
    private readonly CampaignGraph _graph;
    private readonly PlanningInputs _facts;
    private readonly IReadOnlyList<Member> _agents;
    private readonly List<(long Begin, long End)>[][] _lanes;
    private readonly long[] _ends;
    private readonly long[] _begins;
    private readonly int[] _agentIndexes;

    private HeftPlan(CampaignGraph graph, PlanningInputs facts)
    {
        _graph = graph;
        _facts = facts;
        _agents = facts.Agents();
        _lanes = [.. _agents.Select(agent => LanesOf(agent.Capabilities.Resources))];
        _ends = new long[graph.Activities.Count];
        _begins = new long[graph.Activities.Count];
        _agentIndexes = new int[graph.Activities.Count];
    }

    internal static HeftPlan Of(CampaignGraph graph, PlanningInputs facts)
    {
        HeftPlan plan = new(graph, facts);
        foreach (int index in plan.InOrder())
        {
            plan.Place(index);
        }

        return plan;
    }

    /// <summary>An activity's planned start, in microseconds from the start of the campaign.</summary>
    internal long BeginMicros(int index) => _begins[index];

    /// <summary>Whether an activity is in the plan. One that was generated later is not.</summary>
    internal bool Covers(int index) => index < _begins.Length;

    /// <summary>An activity's planned agent; null if no agent can run it.</summary>
    internal AgentId? AgentOf(int index) => _agentIndexes[index] < 0 ? null : _agents[_agentIndexes[index]].Agent;

    /// <summary>The planned makespan, in microseconds.</summary>
    internal long MakespanMicros => _ends.DefaultIfEmpty(0).Max();

    private static List<(long, long)>[] LanesOf(Resources offered) =>
        [.. Enumerable.Range(0, Math.Max(1, offered.MilliCores / 1000)).Select(_ => new List<(long, long)>())];

    // By descending upward rank. Ties, such as between activities of zero length, keep topological order.
    private IEnumerable<int> InOrder()
    {
        int[] order = TopologicalOrder();
        double[] ranks = new double[order.Length];
        double secondsPerByte = MeanSecondsPerByte();
        double slowness = _agents.Count == 0 ? 1 : _agents.Average(agent => 1000.0 / agent.Capabilities.SpeedPermille);
        int[] depth = new int[order.Length];
        for (int i = order.Length - 1; i >= 0; i--)
        {
            int index = order[i];
            depth[index] = i;
            foreach (int child in _graph.Children(index))
            {
                double move = _facts.DataBytes(_graph, index, child) * secondsPerByte * 1e6;
                ranks[index] = Math.Max(ranks[index], move + ranks[child]);
            }

            ranks[index] += ReadyWork.MicrosOf(_graph.Activities[index]) * slowness;
        }

        return Enumerable.Range(0, order.Length).OrderByDescending(index => ranks[index]).ThenBy(index => depth[index]);
    }

    private double MeanSecondsPerByte()
    {
        double sum = 0;
        foreach (Member from in _agents)
        {
            sum += _agents.Where(to => to != from)
                .Sum(to => 1.0 / Math.Max(1, _facts.BytesPerSecond(from.Agent, to.Agent)));
        }

        return sum / Math.Max(1, _agents.Count * _agents.Count);
    }

    private int[] TopologicalOrder()
    {
        int[] open = [.. Enumerable.Range(0, _ends.Length).Select(index => _graph.Parents(index).Length)];
        Queue<int> free = new(Enumerable.Range(0, open.Length).Where(index => open[index] == 0));
        List<int> order = new(open.Length);
        while (free.TryDequeue(out int index))
        {
            order.Add(index);
            foreach (int child in _graph.Children(index))
            {
                if (--open[child] == 0)
                {
                    free.Enqueue(child);
                }
            }
        }

        return [.. order];
    }

    private void Place(int index)
    {
        ActivitySpec spec = _graph.Activities[index];
        long ready = 0;
        foreach (int parent in _graph.Parents(index))
        {
            ready = Math.Max(ready, _ends[parent]);
        }

        (int Agent, int Lane, long Begin, long Micros) best = (-1, 0, ready, 0);
        for (int agent = 0; agent < _agents.Count; agent++)
        {
            if (!_agents[agent].Capabilities.CanRun(_agents[agent].Agent, spec))
            {
                continue;
            }

            long micros = MoveMicros(index, agent)
                + ReadyWork.MicrosOf(spec) * 1000 / _agents[agent].Capabilities.SpeedPermille;
            (int lane, long begin) = FirstGap(agent, CoresOf(spec), ready, micros);
            if (best.Agent < 0 || begin + micros < best.Begin + best.Micros)
            {
                best = (agent, lane, begin, micros);
            }
        }

        _agentIndexes[index] = best.Agent;
        _begins[index] = best.Begin;
        _ends[index] = best.Begin + best.Micros;
        if (best.Agent >= 0)
        {
            Fill(best.Agent, best.Lane, CoresOf(spec), index);
        }
    }

    private static int CoresOf(ActivitySpec spec) => Math.Max(1, (spec.Resources.MilliCores + 999) / 1000);

    private long MoveMicros(int index, int agent)
    {
        long micros = 0;
        foreach (int parent in _graph.Parents(index))
        {
            if (_agentIndexes[parent] >= 0 && _agentIndexes[parent] != agent)
            {
                AgentId from = _agents[_agentIndexes[parent]].Agent;
                double seconds = _facts.DataBytes(_graph, parent, index)
                    / (double)Math.Max(1, _facts.BytesPerSecond(from, _agents[agent].Agent));
                micros += (long)(seconds * 1e6);
            }
        }

        return micros;
    }

    // A single-core activity takes the first gap in any lane. A multi-core one takes that many lanes, after all their
    // work.
    private (int Lane, long Begin) FirstGap(int agent, int cores, long ready, long micros)
    {
        List<(long Begin, long End)>[] lanes = _lanes[agent];
        if (cores > 1)
        {
            Array.Sort(lanes, (one, other) => EndOf(one).CompareTo(EndOf(other)));
            return (0, Math.Max(ready, EndOf(lanes[Math.Min(cores, lanes.Length) - 1])));
        }

        (int Lane, long Begin) best = (0, long.MaxValue);
        for (int lane = 0; lane < lanes.Length; lane++)
        {
            long begin = ready;
            foreach ((long busyFrom, long busyTo) in lanes[lane])
            {
                if (begin + micros <= busyFrom)
                {
                    break;
                }

                begin = Math.Max(begin, busyTo);
            }

            best = begin < best.Begin ? (lane, begin) : best;
        }

        return best;
    }

    private void Fill(int agent, int lane, int cores, int index)
    {
        for (int i = lane; i < Math.Min(lane + cores, _lanes[agent].Length); i++)
        {
            List<(long Begin, long End)> busy = _lanes[agent][i];
            int at = busy.FindIndex(run => run.Begin >= _ends[index]);
            busy.Insert(at < 0 ? busy.Count : at, (_begins[index], _ends[index]));
        }
    }

    private static long EndOf(List<(long Begin, long End)> lane) => lane.Count == 0 ? 0 : lane[^1].End;
}
