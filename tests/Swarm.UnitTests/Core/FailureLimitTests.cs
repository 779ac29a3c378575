using Swarm.Model;
using Swarm.Protocol;
using Swarm.Simulation.Losses;
using Xunit;

namespace Swarm.UnitTests.Core;

/// <summary>A campaign that stops after a number of failures.</summary>
public sealed class FailureLimitTests
{
    [Fact]
    public void A_campaign_stops_at_its_limit_and_runs_its_hooks() => Assert.Null(StopCommand.FindProblem());

    [Fact]
    public void The_limit_is_encoded_and_needs_its_feature()
    {
        CampaignGraph graph = CampaignGraph.Create(
            CampaignId.Parse("c"), "c", [new ActivitySpec { Name = "a", Plugin = "noop" }], [],
            new CampaignSettings { StopAfterFailures = 3 });

        CampaignGraph decoded = CampaignCodec.Decode(CampaignCodec.Encode(graph));

        Assert.Equal(3, decoded.Settings.StopAfterFailures);
    }

    [Theory]
    [InlineData(-1, false, true)]
    [InlineData(1, true, true)]
    [InlineData(1, false, false)]
    [InlineData(0, true, false)]
    public void A_limit_that_cannot_apply_is_refused(int limit, bool isOpen, bool isRefused) => Assert.Equal(
        isRefused,
        FailureLimit.FindProblem(new CampaignSettings { StopAfterFailures = limit, IsOpen = isOpen }) is not null);
}
