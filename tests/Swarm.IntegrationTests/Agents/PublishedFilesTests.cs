using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Every agent lists all published files.</summary>
public sealed class PublishedFilesTests
{
    [RequiresTool("nats-server")]
    public async Task Every_agent_lists_outputs_whose_manifest_is_not_inline()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "mkdir out; for i in $(seq 30); do echo $i > out/$i; done", "out") with
            {
                Placement = new("alpha"),
            });
        await swarm["alpha"].RunAsync(graph);
        await swarm["beta"].WaitForEndAsync(graph.Id);

        foreach (LiveAgent agent in swarm.Agents)
        {
            ShowCampaignReply campaign = await agent.ShowAsync(new ShowCampaignRequest { Campaign = graph.Id.Text });
            ActivityReply activity = await agent.ShowAsync(
                new ActivityRequest { Campaign = graph.Id.Text, Activity = "make" });

            Assert.Equal(30, campaign.Published.Count);
            Assert.Equal(campaign.Published, activity.Outputs);
            Assert.Contains(campaign.Published, file => file.Reference == "out/7" && file.File.SizeBytes == 2);
        }
    }

    [RequiresTool("nats-server")]
    public async Task Many_files_of_several_activities_are_shown_page_by_page_each_once()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        CampaignGraph graph = Orders.Graph([], [.. Enumerable.Range(0, 4).Select(i => Orders.Sh(
            $"make{i}", "mkdir out; cd out; seq 750 | xargs touch", "out"))]);
        await swarm["alpha"].RunAsync(graph);
        List<int> pages = [];
        HashSet<string> seen = [];
        int skip = 0;
        do
        {
            ShowCampaignReply page = await swarm["alpha"].ShowAsync(
                new ShowCampaignRequest { Campaign = graph.Id.Text, SkipPublished = skip });
            pages.Add(page.Published.Count(file => seen.Add(file.Path)));
            skip = page.NextPublished;
        }
        while (skip > 0);

        Assert.Equal([1000, 1000, 1000], pages);
    }
}
