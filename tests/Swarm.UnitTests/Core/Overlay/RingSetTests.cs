using FsCheck;
using FsCheck.Fluent;
using Swarm.Core.Primitives;
using Swarm.Core.Topology;
using Swarm.Model;
using Swarm.Overlay.Builders;
using Xunit;

namespace Swarm.UnitTests.Core.Overlay;

public sealed class RingSetTests
{
    [Fact]
    public void The_fingerprint_ignores_rotation_and_direction() =>
        Check.QuickThrowOnFailure(Prop.ForAll(Matrices.Cases(30).ToArbitrary(), one =>
        {
            Rng rng = new(one.Seed);
            int nodes = one.Latencies.Count;
            int[] order = Rings.Random(nodes, rng);
            int turned = (int)rng.Below(nodes);
            int[] other = [.. order.Skip(turned), .. order.Take(turned)];
            Array.Reverse(other);
            return new RingSet([order, order]).Fingerprint() == new RingSet([other, order]).Fingerprint();
        }));

    [Fact]
    public void Different_rings_have_different_fingerprints() => Assert.NotEqual(
        new RingSet([[0, 1, 2, 3]]).Fingerprint(), new RingSet([[0, 2, 1, 3]]).Fingerprint());

    [Theory]
    [InlineData("0 1 2", "There is no ring.", false)]
    [InlineData("0 1", "Ring 0 visits 2 nodes, not 3.", true)]
    [InlineData("0 1 1", "Ring 0 visits node 1 twice.", true)]
    [InlineData("0 1 3", "Ring 0 visits node 3, which does not exist.", true)]
    [InlineData("0 1 -1", "Ring 0 visits node -1, which does not exist.", true)]
    public void An_invalid_ring_is_refused_with_the_reason(string order, string reason, bool isThere)
    {
        int[][] orders = isThere ? [[.. order.Split(' ').Select(int.Parse)]] : [];

        Assert.Equal(reason, RingSet.Validate(orders, 3));
        Assert.Null(RingSet.Validate([[2, 0, 1]], 3));
    }

    [Fact]
    public void The_constructor_rejects_an_invalid_ring() =>
        Assert.Throws<InvariantViolationException>(() => new RingSet([[0, 1], [0, 0]]));
}
