using Swarm.Core.Topology;

namespace Swarm.Benchmarks.Overlay;

/// <summary>A kind of matrix on which builders are compared.</summary>
/// <param name="Name">Its name in the metrics.</param>
/// <param name="Title">Its name in the table.</param>
/// <param name="Rings">The number of rings.</param>
/// <param name="Draws">The number of matrices.</param>
/// <param name="Draw">Generates the matrix of a seed.</param>
internal sealed record OverlayInstance(string Name, string Title, int Rings, int Draws, Func<ulong, LatencyMatrix> Draw)
{
    /// <summary>The cumulative move budgets, each with its target value and time.</summary>
    internal required IReadOnlyList<(int Steps, double Aim, double Seconds)> Budgets { get; init; }

    /// <summary>Whether figures are diameters in the matrix's own unit, not ratios to the bound.</summary>
    internal bool IsAbsolute { get; init; }
}
