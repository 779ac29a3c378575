namespace Swarm.Simulation.Scheduling;

/// <summary>
/// The execution model shared by all schedulers: missing inputs are transferred in sequence, then the activity runs,
/// holding one core throughout. Transferred data stays cached.
/// </summary>
internal sealed class FleetExecutor(Fleet fleet, FleetWork work)
{
    private const long FailMicros = 10_000;

    private readonly HashSet<(int Activity, int Agent)> _held = [];
    private readonly int[] _producers = [.. Enumerable.Repeat(-1, work.Graph.Activities.Count)];
    private readonly int[] _begins = new int[fleet.Agents.Count];
    private readonly double[] _busySeconds = new double[fleet.Agents.Count];
    private readonly List<double> _latencies = [];
    private double _movedBytes;

    /// <summary>The transfers needed to run an activity on an agent: source, size and duration.</summary>
    internal IEnumerable<(int Activity, int From, long Bytes, long Micros)> Moves(int index, int agent)
    {
        foreach (int parent in work.Graph.Parents(index).ToArray())
        {
            long bytes = work.DataBytes(parent, index);
            if (bytes > 0 && _producers[parent] != agent && !_held.Contains((parent, agent)))
            {
                double seconds = bytes / (double)fleet.BytesPerSecond(_producers[parent], agent);
                yield return (parent, _producers[parent], bytes, (long)(seconds * 1e6));
            }
        }
    }

    /// <summary>How long shipping an activity's outputs from an agent delays its consumers.</summary>
    internal long ShipMicros(int index, int agent)
    {
        double most = 0;
        int[] children = work.Graph.Children(index).ToArray();
        foreach (int child in children)
        {
            int parents = work.Graph.Parents(child).Length;
            int width = Math.Max(children.Length, parents);
            double seconds = work.DataBytes(index, child) / (double)fleet.Agents[agent].UpBytesPerSecond;
            most = Math.Max(most, seconds * (1 - 1.0 / width) * Math.Sqrt(parents));
        }

        return (long)(most * 1e6);
    }

    /// <summary>How long an activity is expected to run at an agent, in microseconds.</summary>
    internal long ExpectedMicros(int index, int agent) =>
        (long)work.Graph.Activities[index].ExpectedTime!.Value.TotalMicroseconds * 1000
        / fleet.Agents[agent].SpeedPermille;

    /// <summary>The agents that hold an activity's non-empty inputs.</summary>
    internal List<AgentId> Holders(int index) => [.. work.Graph.Parents(index).ToArray()
        .Where(parent => work.DataBytes(parent, index) > 0).Select(parent => fleet.Agents[_producers[parent]].Id)];

    /// <summary>Starts a run and returns its transfer and run times.</summary>
    internal (long MoveMicros, long RunMicros) Begin(int index, int agent, double waitedSeconds)
    {
        long move = 0;
        foreach ((int activity, int _, long bytes, long micros) in Moves(index, agent).ToArray())
        {
            move += micros;
            _movedBytes += bytes;
            _held.Add((activity, agent));
        }

        long run = fleet.Agents[agent].FailsFast
            ? FailMicros : work.RunMicros(index, fleet.Agents[agent].SpeedPermille);
        _begins[agent]++;
        _latencies.Add(waitedSeconds);
        _busySeconds[agent] += (move + run) / 1e6;
        return (move, run);
    }

    /// <summary>Ends a run.</summary>
    /// <returns>Whether it succeeded.</returns>
    internal bool End(int index, int agent)
    {
        if (fleet.Agents[agent].FailsFast)
        {
            return false;
        }

        _producers[index] = agent;
        _held.Add((index, agent));
        return true;
    }

    internal FleetResult Result(double makespanSeconds) =>
        new(makespanSeconds, _begins, _busySeconds, _latencies, _movedBytes);
}
