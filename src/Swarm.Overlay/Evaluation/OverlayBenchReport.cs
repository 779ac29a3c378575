namespace Swarm.Overlay.Evaluation;

/// <summary>The result of an overlay benchmark.</summary>
/// <param name="Nodes">The number of nodes.</param>
/// <param name="Rings">The number of rings.</param>
/// <param name="BoundMicros">The lower bound on the diameter of any overlay of this degree.</param>
/// <param name="Mended">The number of pairs that were estimated.</param>
/// <param name="Rows">The builders' results, from the simplest builder to the best.</param>
/// <param name="Churn">How the best rings tolerate joins and leaves.</param>
/// <param name="Picture">The last builder's overlay as SVG; empty unless requested.</param>
public sealed record OverlayBenchReport(
    int Nodes, int Rings, int BoundMicros, int Mended, IReadOnlyList<OverlayBenchRow> Rows,
    IReadOnlyList<OverlayChurnRow> Churn, string Picture);
