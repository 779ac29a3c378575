namespace Swarm.Overlay.Evaluation;

/// <summary>One builder's benchmark result.</summary>
/// <param name="Builder">Its name.</param>
/// <param name="Description">Its description.</param>
/// <param name="DiameterMicros">The latency between the farthest pair.</param>
/// <param name="Ratio">The diameter divided by the lower bound.</param>
/// <param name="Degree">The maximum number of links of a node.</param>
/// <param name="Path">The nodes on the path between the farthest pair.</param>
/// <param name="Rings">The fingerprint of the rings; empty if it builds none.</param>
/// <param name="Took">The build time.</param>
public sealed record OverlayBenchRow(
    string Builder, string Description, int DiameterMicros, double Ratio, int Degree, IReadOnlyList<string> Path,
    string Rings, TimeSpan Took);
