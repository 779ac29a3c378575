using Swarm.Model;
using Swarm.Protocol;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Sdk;

public sealed class WaitSettingTests
{
    [Fact]
    public async Task Zero_and_the_default_stay_apart_on_the_wire()
    {
        Campaign campaign = new("waits");
        campaign.Noop("plain");
        campaign.Noop("set").Lease(TimeSpan.Zero).WaitsUpTo(TimeSpan.FromDays(30));

        CampaignGraph read = CampaignCodec.Decode((await campaign.FreezeAsync(default)).Bytes);

        Assert.Equal(
            [(null, null), (TimeSpan.Zero, TimeSpan.FromDays(30))],
            read.Activities.Select(one => (one.Lease, one.WaitLimit)));
    }

    [Fact]
    public async Task Times_out_of_range_are_refused()
    {
        Campaign campaign = new("waits");
        campaign.Noop("set").Lease(TimeSpan.FromDays(31)).WaitsUpTo(TimeSpan.FromSeconds(-1));

        CampaignInvalidException refused =
            await Assert.ThrowsAsync<CampaignInvalidException>(async () => await campaign.FreezeAsync(default));

        Assert.Equal(["use 0 to 30 days", "use 0 to 30 days"], refused.Problems.Select(one => one.Remedy));
    }
}
