using Swarm.Overlay.Evaluation;

namespace Swarm.Lab.Experiments;

/// <summary>An overlay to build and measure.</summary>
/// <param name="Builder">The name of the builder.</param>
/// <param name="Steps">The number of moves that the search tries.</param>
/// <param name="Least">The least of uniformly drawn latencies, in whole milliseconds; 0 to use the sites.</param>
/// <param name="Most">The most of them.</param>
internal sealed record OverlaySetup(string Builder, int Nodes, int Rings, int Steps, int Least, int Most)
{
    internal static IReadOnlyList<string> Builders => OverlayBench.Builders;
}
