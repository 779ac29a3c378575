namespace Swarm.Benchmarks.Learning;

/// <summary>A minibatch of ring construction states, each with some actions.</summary>
internal sealed class TrainingBatch
{
    private readonly List<int> _linked = [];

    /// <summary>The nodes of all states: their mean latency, and one if they have been visited.</summary>
    internal List<(float Mean, float Visited)> Nodes { get; } = [];

    /// <summary>The links: their ends, their latency, and their weight in a node's aggregation.</summary>
    internal List<(int A, int B, float Latency, float Share)> Links { get; } = [];

    /// <summary>
    /// The states: their nodes, the current node, and the completed fractions of all rings and of this one.
    /// </summary>
    internal List<(int First, int Count, int Current, float Rings, float Ring)> States { get; } = [];

    /// <summary>The actions: the next node, with its direct latency and its distance over the existing links.</summary>
    internal List<(int State, int Node, float Latency, float Distance)> Choices { get; } = [];

    internal void Clear()
    {
        Nodes.Clear();
        Links.Clear();
        States.Clear();
        Choices.Clear();
    }

    /// <summary>Adds the state before a step, with the action taken.</summary>
    internal void AddTaken(Episode episode, int step)
    {
        int link = AddState(episode, step);
        Choose(episode, step, episode.Link(link).From, episode.Link(link).To);
    }

    /// <summary>Adds the state before a step, with all available actions.</summary>
    internal void AddAll(Episode episode, int step)
    {
        int link = AddState(episode, step);
        int current = episode.Link(link).From;
        _linked.Clear();
        for (int at = 0; at < link; at++)
        {
            (int a, int b) = episode.Link(at);
            if (a == current || b == current)
            {
                _linked.Add(a + b - current);
            }
        }

        int before = Choices.Count;
        for (int pass = 0; pass < 2 && Choices.Count == before; pass++)
        {
            for (int at = link; (at + 1) % episode.Nodes != 0; at++)
            {
                if (pass == 1 || !_linked.Contains(episode.Link(at).To))
                {
                    Choose(episode, step, current, episode.Link(at).To);
                }
            }
        }
    }

    // Returns the link that the step added. The closing link of each ring is not a step.
    private int AddState(Episode episode, int step)
    {
        int first = Nodes.Count;
        (int ring, int place) = Math.DivRem(step, episode.Nodes - 1);
        int link = (ring * episode.Nodes) + place;
        for (int node = 0; node < episode.Nodes; node++)
        {
            Nodes.Add((episode.Mean(node), 0));
        }

        for (int at = ring * episode.Nodes; at <= link; at++)
        {
            int node = episode.Link(at).From;
            Nodes[first + node] = (episode.Mean(node), 1);
        }

        for (int at = 0; at < link; at++)
        {
            if (episode.IsNew[at])
            {
                (int a, int b) = episode.Link(at);
                Links.Add((first + a, first + b, episode.Latency(a, b), 0.5f / episode.Rings));
            }
        }

        States.Add((first, episode.Nodes, first + episode.Link(link).From, (float)ring / episode.Rings,
            (place + 1f) / episode.Nodes));
        return link;
    }

    private void Choose(Episode episode, int step, int current, int node) => Choices.Add((
        States.Count - 1, States[^1].First + node, episode.Latency(current, node), episode.Distance(step, node)));
}
