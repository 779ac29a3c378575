using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Sites;

/// <summary>Many small files between two sites.</summary>
[Trait("Tier", "Full")]
public sealed class SmallFileTests : TwoSites
{
    [RequiresTool("nats-server")]
    public async Task They_travel_in_a_few_reads_in_both_directions()
    {
        CampaignGraph graph = await RunAsync(
            null,
            Orders.Sh("make", "mkdir d; for i in $(seq 200); do echo $i > d/$i; done", "d").On("scope"),
            Far("negate", "mkdir e; for i in $(cat d/*); do echo -$i > e/$i; done", "e").Reads("activity://make"),
            Orders.Sh("add", "echo $(($(cat e/*))) > sum", "sum").Reads("activity://negate").On("scope"));

        Assert.Equal("-20100\n", await Lab.GetAsync($"{graph.Id}/add/sum"));
        foreach (LiveSite site in new[] { Lab, Hpc })
        {
            Assert.InRange((await site.Agent.TransfersAsync()).Sum(link => link.Transfers), 1, 5);
        }
    }
}
