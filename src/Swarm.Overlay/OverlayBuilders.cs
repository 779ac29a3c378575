using Swarm.Overlay.Builders;
using Swarm.Overlay.Learned;

namespace Swarm.Overlay;

/// <summary>The available overlay builders.</summary>
public static class OverlayBuilders
{
    /// <summary>The builders, from the simplest to the best.</summary>
    /// <param name="steps">The number of moves that the search tries.</param>
    public static IReadOnlyList<IOverlayBuilder> All(int steps) =>
    [
        new RingMixBuilder("random", "RAPID's overlay: random rings", _ => 0),
        new RingMixBuilder("nearest", "DGRO's simplest: one nearest-neighbour ring, the others random", _ => 1),
        new RingMixBuilder("all-nearest", "DGRO's testbed: only nearest-neighbour rings", rings => rings),
        new BestMixBuilder(),
        new PartitionedBuilder(),
        new ChordBuilder(),
        new PerigeeBuilder(),
        new LearnedBuilder(),
        new SearchBuilder(steps),
    ];
}
