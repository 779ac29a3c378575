using Swarm.Model;
using Xunit;

namespace Swarm.UnitTests.Core.Pilots;

/// <summary>An agent with a limited lifetime takes only work that ends in time.</summary>
public sealed class AgentLifetimeTests
{
    private const long Second = 1_000_000;

    [Fact]
    public void Work_that_may_outlast_the_agent_is_left_to_others()
    {
        SoloSwarm solo = new(lastsMicros: 600 * Second);
        solo.Submit(
            Activity("too long", limit: TimeSpan.FromMinutes(11)),
            Activity("expected to be too long", expected: TimeSpan.FromMinutes(11)),
            Activity("in time", limit: TimeSpan.FromMinutes(9)));
        solo.Pass(10 * Second);

        Assert.Equal(["in time"], solo.Runs.Select(run => run.Spec.Name));
        Assert.Matches(
            "it leaves in 5[0-9]{2} s, and the activity may take 660 s",
            solo.Core.Queries.Explain(CampaignId.Parse("c"), 0, solo.Now)[0]);
    }

    [Fact]
    public void Near_the_end_of_its_lifetime_an_agent_takes_only_short_work()
    {
        SoloSwarm solo = new(lastsMicros: 600 * Second);
        solo.Pass(500 * Second);
        solo.Submit(
            Activity("long", limit: TimeSpan.FromMinutes(9)), Activity("brief", expected: TimeSpan.FromSeconds(9)));
        solo.Pass(10 * Second);

        Assert.Equal(["brief"], solo.Runs.Select(run => run.Spec.Name));
    }

    private static ActivitySpec Activity(string name, TimeSpan? limit = null, TimeSpan? expected = null) =>
        new() { Name = name, Plugin = "noop", TimeLimit = limit, ExpectedTime = expected };
}
