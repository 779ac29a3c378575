using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>Repeatedly released activities back off, so a short outage does not fail them.</summary>
public sealed class ReleaseBackoffTests
{
    private const int Tries = 9;
    private const long Second = 1_000_000;

    [Fact]
    public void A_released_activity_backs_off_and_fails_after_almost_a_minute()
    {
        SoloSwarm solo = new();
        CampaignGraph graph = solo.Submit(new ActivitySpec { Name = "a", Plugin = "noop" });
        List<long> at = [];
        for (int tried = 1; tried <= Tries; tried++)
        {
            for (int passed = 0; solo.Runs.Count < tried && passed < 300; passed++)
            {
                solo.Pass(Second / 10);
            }

            at.Add(solo.Now.Micros);
            solo.Release(solo.Runs[tried - 1]);
        }

        solo.Pass(Second);

        Assert.Equal(ActivityState.Failed, solo.Core.Queries.Find(graph.Id)!.State);
        Assert.InRange(at[1] - at[0], 0, Second / 2);
        Assert.InRange(at[^1] - at[0], 45 * Second, 60 * Second);
    }
}
