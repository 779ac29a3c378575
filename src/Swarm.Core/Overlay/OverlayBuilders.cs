using Swarm.Core.Overlay.Learned;

namespace Swarm.Core.Overlay;

/// <summary>The available overlay builders.</summary>
public static class OverlayBuilders
{
    /// <summary>The builders, from the simplest to the best.</summary>
    /// <param name="steps">The number of moves that the search tries.</param>
    public static IReadOnlyList<IOverlayBuilder> All(int steps) =>
    [
        new RingMix("random", "RAPID's overlay: random rings", _ => 0),
        new RingMix("nearest", "DGRO's simplest: one nearest-neighbour ring, the others random", _ => 1),
        new RingMix("all-nearest", "DGRO's testbed: only nearest-neighbour rings", rings => rings),
        new BestMix(),
        new PartitionedBuilder(),
        new ChordBuilder(),
        new PerigeeBuilder(),
        new LearnedBuilder(PolicyWeights.Parse(LearnedWeights.Text, LearnedWeights.Digest)),
        new SearchBuilder(steps),
    ];
}
