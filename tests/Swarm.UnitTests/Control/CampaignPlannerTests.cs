using Swarm.Agent.Control.Campaigns;
using Xunit;

namespace Swarm.UnitTests.Control;

public sealed class CampaignPlannerTests
{
    [Theory]
    [InlineData(1, 10_000)]
    [InlineData(3, 10_000)]
    [InlineData(990, 202)]
    [InlineData(5_000, 40)]
    public void A_batch_has_at_most_a_thousand_estimates_or_a_single_activity(int members, int planned)
    {
        int[][] portions = [.. CampaignPlanner.Batches(new int[100_000], members)];

        Assert.All(portions, some => Assert.True(some.Length == 1 || some.Length * members <= 1_000));
        Assert.Equal(planned, portions.Sum(some => some.Length));
    }

    [Fact]
    public void Earlier_waves_are_planned_first() =>
        Assert.Equal([2, 0, 1], CampaignPlanner.Batches([1, 1, 0], members: 3).SelectMany(some => some));
}
