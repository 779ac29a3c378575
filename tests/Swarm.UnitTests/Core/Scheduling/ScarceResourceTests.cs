using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Scheduling;

/// <summary>Activities that wait for a scarce resource neither block others nor starve.</summary>
public sealed class ScarceResourceTests
{
    [Theory]
    [InlineData(0, 1)]
    [InlineData(1L << 30, 0)]
    public void Plain_work_starts_behind_a_queue_for_scarce_resources(long bytes, int gpus)
    {
        SoloSwarm solo = new(offers: new Resources(4_000, 1L << 30, 1));
        Resources scarce = new(1_000, bytes, gpus);

        solo.Submit(
        [
            .. Enumerable.Range(0, 100).Select(i => new ActivitySpec
            {
                Name = $"scarce{i}",
                Plugin = "noop",
                Resources = scarce,
            }),
            new ActivitySpec { Name = "plain", Plugin = "noop" },
        ]);

        solo.Pass(10_000_000);

        Assert.Equal(["scarce0", "plain"], solo.Runs.Select(run => run.Spec.Name));
    }

    [Fact]
    public void A_large_activity_is_not_starved()
    {
        SoloSwarm solo = new(offers: new Resources(4_000, 1L << 30));
        ActivitySpec little = new()
        {
            Name = "little",
            Plugin = "noop",
            Resources = new Resources(1_000, 1L << 28),
        };
        ActivitySpec much = little with { Name = "much", Resources = new Resources(1_000, 1L << 30) };
        solo.Submit([little, much, .. Enumerable.Range(0, 300).Select(i => little with { Name = $"little{i}" })]);

        int ended = 0;
        while (ended < 100 && solo.Runs.All(run => run.Spec.Name != "much"))
        {
            solo.End(solo.Runs[ended++], OutputManifest.Empty);
        }

        Assert.InRange(ended, 3, 60);
    }
}
