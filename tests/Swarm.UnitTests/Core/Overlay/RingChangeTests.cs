using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Overlay.Builders;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

public sealed class RingChangeTests
{
    [Fact]
    public void Departed_nodes_are_skipped_and_new_nodes_join_every_ring() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Matrices.Cases(40).ToArbitrary(), one =>
        {
            // Draws the indexes of the next view: some go to old nodes, and the rest are new nodes.
            Rng rng = new(one.Seed);
            int before = 1 + (int)rng.Below(one.Latencies.Count);
            int[] free = Rings.Random(one.Latencies.Count, rng);
            int[] places = [.. Enumerable.Range(0, before).Select(node => rng.Below(3) == 0 ? -1 : free[node])];
            RingSet old = new([.. Enumerable.Range(0, one.Rings).Select(_ => Rings.Random(before, rng))]);

            RingSet next = RingChange.Follow(old, places, one.Latencies);

            return next.Nodes == one.Latencies.Count && next.Count == old.Count
                && Enumerable.Range(0, old.Count).All(ring => IsKept(old.Order(ring), next.Order(ring), places));
        }));

    [Fact]
    public void Rings_are_unchanged_when_membership_is()
    {
        LatencyMatrix latencies = Matrices.Sites(30, 1);
        RingSet rings = RingMixBuilder.Draw(latencies, 3, 1, new Rng(1));

        Assert.Equal(
            rings.Fingerprint(),
            RingChange.Follow(rings, [.. Enumerable.Range(0, 30)], latencies).Fingerprint());
    }

    [Fact]
    public void A_joiner_is_inserted_where_it_lengthens_the_ring_least()
    {
        // Nodes on a line at 0, 10, 20 and 30: the joiner at 12 belongs between the second and the third.
        int[] at = [0, 10, 20, 30, 12];
        LatencyMatrix latencies = new(5, (a, b) => Math.Abs(at[a] - at[b]));

        RingSet next = RingChange.Follow(new RingSet([[0, 1, 2, 3]]), [0, 1, 2, 3], latencies);

        Assert.Equal([0, 1, 4, 2, 3], next.Order(0).ToArray());
    }

    // Whether the remaining nodes keep their order.
    private static bool IsKept(ReadOnlySpan<int> old, ReadOnlySpan<int> next, int[] places)
    {
        HashSet<int> stayed = [.. places.Where(place => place >= 0)];
        int[] was = [.. old.ToArray().Select(node => places[node]).Where(place => place >= 0)];
        return next.ToArray().Where(stayed.Contains).SequenceEqual(was);
    }
}
