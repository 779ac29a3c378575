namespace Swarm.Overlay.Learned;

/// <summary>One weight matrix of the Q-network, with rows of <see cref="PolicyWeights.Width"/> columns.</summary>
/// <param name="Start">Its first row among the rows of all layers.</param>
/// <param name="Rows">The number of inputs.</param>
internal readonly record struct PolicyLayer(int Start, int Rows)
{
    /// <summary>The total number of rows in all layers.</summary>
    internal const int AllRows = 331;

    /// <summary>Node features: a bias, whether the node is visited, and its mean latency.</summary>
    internal static readonly PolicyLayer Node = new(0, 3);

    /// <summary>Link features: the latency and a bias.</summary>
    internal static readonly PolicyLayer Link = new(3, 2);

    /// <summary>The aggregate of a node's links.</summary>
    internal static readonly PolicyLayer Links = new(5, 64);

    /// <summary>The aggregate of a node's neighbours.</summary>
    internal static readonly PolicyLayer Neighbours = new(69, 64);

    /// <summary>The mean embedding of all nodes.</summary>
    internal static readonly PolicyLayer Global = new(133, 64);

    /// <summary>The embedding of the walk's current node.</summary>
    internal static readonly PolicyLayer Current = new(197, 64);

    /// <summary>The embedding of the candidate next node.</summary>
    internal static readonly PolicyLayer Choice = new(261, 64);

    /// <summary>Features of those two nodes: their latency, and their distance over the links so far.</summary>
    internal static readonly PolicyLayer Pair = new(325, 2);

    /// <summary>Walk features: a bias, the fraction of rings done, and the fraction of this ring done.</summary>
    internal static readonly PolicyLayer Walk = new(327, 3);

    /// <summary>The output layer, which gives the Q-value.</summary>
    internal static readonly PolicyLayer Output = new(330, 1);

    /// <summary>All layers.</summary>
    internal static IReadOnlyList<PolicyLayer> All =>
        [Node, Link, Links, Neighbours, Global, Current, Choice, Pair, Walk, Output];
}
