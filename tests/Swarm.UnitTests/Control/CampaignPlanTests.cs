using Swarm.Agent.Control;
using Xunit;

namespace Swarm.UnitTests.Control;

public sealed class CampaignPlanTests
{
    [Theory]
    [InlineData(1, 10_000)]
    [InlineData(3, 10_000)]
    [InlineData(990, 202)]
    [InlineData(5_000, 40)]
    public void The_loop_is_asked_for_a_thousand_prices_at_once_and_for_one_activity_at_least(int members, int planned)
    {
        int[][] portions = [.. CampaignPlanner.Batches(new int[100_000], members)];

        Assert.All(portions, some => Assert.True(some.Length == 1 || some.Length * members <= 1_000));
        Assert.Equal(planned, portions.Sum(some => some.Length));
    }

    [Fact]
    public void What_runs_first_is_planned_first() =>
        Assert.Equal([2, 0, 1], CampaignPlanner.Batches([1, 1, 0], members: 3).SelectMany(some => some));
}
