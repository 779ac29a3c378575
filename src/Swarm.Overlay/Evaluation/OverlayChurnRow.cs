namespace Swarm.Overlay.Evaluation;

/// <summary>The effect of one membership change on the rings.</summary>
/// <param name="Change">The change.</param>
/// <param name="Nodes">The number of nodes after it.</param>
/// <param name="AtOnce">
/// The diameter divided by the lower bound, for the rings that members derive without communicating.
/// </param>
/// <param name="Searched">The same ratio after a search from those rings.</param>
/// <param name="Took">The search time.</param>
public sealed record OverlayChurnRow(string Change, int Nodes, double AtOnce, double Searched, TimeSpan Took);
