namespace Swarm.Sdk.Views;

/// <summary>One ring of an overlay; the last member links to the first.</summary>
/// <param name="Members">The members in ring order.</param>
/// <param name="Latencies">The one-way latency from each member to the next; empty while unknown.</param>
public sealed record OverlayRing(IReadOnlyList<string> Members, IReadOnlyList<TimeSpan> Latencies);
