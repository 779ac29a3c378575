namespace Swarm.Core.Topology;

/// <summary>The farthest pair of an overlay.</summary>
/// <param name="Latency">
/// Its shortest-path latency, or <see cref="OverlayGraph.Unreachable"/> if there is no path.
/// </param>
/// <param name="Path">The nodes on that path, including both ends.</param>
public sealed record OverlayDiameter(int Latency, IReadOnlyList<int> Path);
