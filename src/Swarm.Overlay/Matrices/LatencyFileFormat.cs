namespace Swarm.Overlay.Matrices;

/// <summary>How to interpret the cells of a latency file.</summary>
/// <param name="IsRoundTrip">Whether they are round-trip times rather than one-way latencies.</param>
/// <param name="AllowsRepair">
/// Whether asymmetric pairs are averaged and missing ones estimated, instead of being rejected.
/// </param>
public sealed record LatencyFileFormat(bool IsRoundTrip, bool AllowsRepair);
