using Swarm.Overlay.Matrices;

namespace Swarm.Overlay.Evaluation;

/// <summary>The options of an overlay benchmark.</summary>
public sealed record OverlayBenchOptions
{
    /// <summary>How to interpret the matrix's cells.</summary>
    public required LatencyFileFormat Reading { get; init; }

    /// <summary>
    /// The number of nodes, obtained by sampling or replicating the matrix's sites; null to use the matrix as it is.
    /// </summary>
    public int? Nodes { get; init; }

    /// <summary>The number of rings; null for the default of a swarm of this size.</summary>
    public int? Rings { get; init; }

    /// <summary>The builders by name; none means all.</summary>
    public IReadOnlyList<string> Builders { get; init; } = [];

    /// <summary>The number of moves that the search tries.</summary>
    public int Steps { get; init; } = 10_000;

    /// <summary>Whether the last builder's overlay is drawn.</summary>
    public bool IsDrawn { get; init; }

    /// <summary>The random seed.</summary>
    public ulong Seed { get; init; } = 1;
}
