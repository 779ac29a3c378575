using Swarm.Core.Topology;

namespace Swarm.Overlay.Matrices;

/// <summary>A latency matrix with node names.</summary>
/// <param name="Names">The names, in matrix order.</param>
/// <param name="Latencies">The one-way latencies in microseconds.</param>
/// <param name="Repaired">The number of missing or asymmetric pairs that were estimated.</param>
internal sealed record LatencyTable(IReadOnlyList<string> Names, LatencyMatrix Latencies, int Repaired);
