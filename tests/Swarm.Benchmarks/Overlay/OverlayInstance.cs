using Swarm.Core.Topology;

namespace Swarm.Benchmarks.Overlay;

/// <summary>
/// A kind of matrix on which builders are compared, with how much the search is given and what is hoped for.
/// </summary>
/// <param name="Name">What it is called among the figures.</param>
/// <param name="Title">What it is called in the table.</param>
/// <param name="Rings">How many rings.</param>
/// <param name="Draws">How many matrices are drawn.</param>
/// <param name="Draw">Draws the matrix of a seed.</param>
internal sealed record OverlayInstance(string Name, string Title, int Rings, int Draws, Func<ulong, LatencyMatrix> Draw)
{
    /// <summary>The moves the search tries in all, and the aim: the figure reached within the seconds.</summary>
    internal required IReadOnlyList<(int Steps, double Aim, double Seconds)> Budgets { get; init; }

    /// <summary>Whether figures are diameters in the matrix's own unit, not ratios to the bound.</summary>
    internal bool IsAbsolute { get; init; }
}
