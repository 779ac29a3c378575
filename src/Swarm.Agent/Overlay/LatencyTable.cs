using Swarm.Core.Overlay;

namespace Swarm.Agent.Overlay;

/// <summary>A latency matrix with node names.</summary>
/// <param name="Names">The names, in matrix order.</param>
/// <param name="Latencies">The one-way latencies in microseconds.</param>
/// <param name="Mended">The number of missing or asymmetric pairs that were estimated.</param>
internal sealed record LatencyTable(IReadOnlyList<string> Names, LatencyMatrix Latencies, int Mended);
