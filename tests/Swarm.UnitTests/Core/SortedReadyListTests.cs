using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Compares <see cref="SortedReadyList"/> with a sorted set.</summary>
public sealed class SortedReadyListTests
{
    private static readonly CampaignId s_campaign = CampaignId.Parse("c");

    private readonly SortedReadyList _list = new();
    private readonly SortedSet<ReadyActivity> _set = [];

    [Theory]
    [InlineData(1)]
    [InlineData(1_000_000)]
    public void Random_adds_and_removes_match_a_sorted_set(long urgencies)
    {
        Rng rng = new(7);
        for (int i = 0; i < 20_000; i++)
        {
            // It grows, shrinks and grows again.
            ReadyActivity ready = Ready((long)rng.Below(urgencies), (int)rng.Below(3_000));
            bool isAdded = rng.Below(10) < (i / 5_000 % 2 == 0 ? 8 : 2);

            Assert.Equal(_set.Contains(ready), _list.Contains(ready));
            bool changed = isAdded ? _set.Add(ready) : _set.Remove(ready);
            Assert.Equal(changed, isAdded ? _list.Add(ready) : _list.Remove(ready));
            Assert.Equal(_set.Count, _list.Count);
        }

        Assert.Equal(_set, _list.All);
    }

    [Fact]
    public void Items_added_in_order_are_removed_from_the_front()
    {
        for (int i = 0; i < 1_000; i++)
        {
            Assert.True(_list.Add(Ready(0, i)));
        }

        for (int i = 0; i < 1_000; i++)
        {
            Assert.Equal(i, _list.All.First().Activity.Index);
            Assert.True(_list.Remove(Ready(0, i)));
        }

        Assert.Empty(_list.All);
        Assert.True(_list.Add(Ready(0, 5)));
    }

    private static ReadyActivity Ready(long urgency, int index) => new(urgency, 1, false, s_campaign, index);
}
