using Swarm.Core.Primitives;
using Swarm.Core.State.Ledger;
using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Compares <see cref="SortedReadyList"/> with a sorted set.</summary>
public sealed class ReadyRowsTests
{
    private static readonly CampaignId s_campaign = CampaignId.Parse("c");

    private readonly SortedReadyList _rows = new();
    private readonly SortedSet<ReadyActivity> _set = [];

    [Theory]
    [InlineData(1)]
    [InlineData(1_000_000)]
    public void Whatever_is_added_and_removed_it_holds_the_same_in_the_same_order(long urgencies)
    {
        Rng rng = new(7);
        for (int i = 0; i < 20_000; i++)
        {
            // It grows, shrinks and grows again.
            ReadyActivity ready = Ready((long)rng.Below(urgencies), (int)rng.Below(3_000));
            bool isAdded = rng.Below(10) < (i / 5_000 % 2 == 0 ? 8 : 2);

            Assert.Equal(_set.Contains(ready), _rows.Contains(ready));
            bool isNews = isAdded ? _set.Add(ready) : _set.Remove(ready);
            Assert.Equal(isNews, isAdded ? _rows.Add(ready) : _rows.Remove(ready));
            Assert.Equal(_set.Count, _rows.Count);
        }

        Assert.Equal(_set, _rows.All);
    }

    [Fact]
    public void What_comes_in_order_goes_from_the_front()
    {
        for (int i = 0; i < 1_000; i++)
        {
            Assert.True(_rows.Add(Ready(0, i)));
        }

        for (int i = 0; i < 1_000; i++)
        {
            Assert.Equal(i, _rows.All.First().Activity.Index);
            Assert.True(_rows.Remove(Ready(0, i)));
        }

        Assert.Empty(_rows.All);
        Assert.True(_rows.Add(Ready(0, 5)));
    }

    private static ReadyActivity Ready(long urgency, int index) => new(urgency, 1, false, s_campaign, index);
}
