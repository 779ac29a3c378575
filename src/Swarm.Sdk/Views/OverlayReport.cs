namespace Swarm.Sdk.Views;

/// <summary>The ring overlay over which a swarm broadcasts.</summary>
/// <param name="Epoch">The view's epoch.</param>
/// <param name="Generation">The number of overlays agreed in this view; 0 until the first is.</param>
/// <param name="Members">The members.</param>
/// <param name="Rings">The rings, each of which visits every member once.</param>
/// <param name="Diameter">The latency between the two members that are furthest apart; zero while unknown.</param>
/// <param name="Bound">A lower bound on the diameter of any such overlay; zero while unknown.</param>
/// <param name="Degree">The maximum number of neighbours of a member.</param>
/// <param name="Path">The path between the two members that are furthest apart.</param>
/// <param name="Fingerprint">A hash that is equal on agents that use the same rings.</param>
/// <param name="Picture">An SVG document; empty unless requested.</param>
public sealed record OverlayReport(
    long Epoch, long Generation, IReadOnlyList<string> Members, IReadOnlyList<OverlayRing> Rings, TimeSpan Diameter,
    TimeSpan Bound, int Degree, IReadOnlyList<string> Path, string Fingerprint, string Picture);
