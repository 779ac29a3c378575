using Swarm.Analysis.Client;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Sites;

/// <summary>Outputs of a linked site that neither site has any more.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class RemoteLossTests : TwoSites
{
    private ActivitySpec Make => Far("make", "echo made > big", "big");

    private ActivitySpec Count => Far("count", "wc -c < big > n", "n").Reads("activity://make");

    [RequiresTool("nats-server")]
    public async Task A_result_that_was_lost_at_home_is_made_again_with_its_deleted_intermediate()
    {
        CampaignGraph graph = await RunAsync(null, Make with { IsIntermediate = true }, Count);
        await ReleaseDownToAsync(0);
        using SwarmClient client = Lab.Connect();
        Assert.Equal(" on scope", await DescribeAsync());
        Lab.Agent.Store.Copies.Remove(Lab.Agent.Store.Copies.All);
        await Lab.Agent.Store.RemoveAsync(new HashSet<Digest> { Digest.Of("5\n"u8) }, false, default);
        Assert.Equal(", made on site:hpc and lost", await DescribeAsync());

        await client.RetryCampaignAsync(graph.Id.Text, []);

        await Lab.CompleteAsync(graph);
        Assert.Equal(("count count make make", "5\n"), (TakeRuns(), await Lab.GetAsync($"{graph.Id}/count/n")));

        async Task<string> DescribeAsync()
        {
            var report = await client.ShowPublishedAsync(graph.Id.Text, new(Limit: 1), default);
            return (await OutputWhereabouts.ReadAsync(client, report, default)).Describe(report.Published.Single());
        }
    }

    [RequiresTool("nats-server")]
    public async Task An_output_that_was_left_there_is_made_again_only_once_it_is_gone()
    {
        CampaignGraph graph = await RunAsync(null, Make, Count);
        using SwarmClient client = Lab.Connect();
        Assert.Equal("site:hpc", Assert.Single((await client.LocateAsync($"{graph.Id}/make")).Locations).Agent);
        Assert.Equal(0, await client.RetryCampaignAsync(graph.Id.Text, ["make"]));

        await LoseAtHpcAsync();

        Assert.Empty((await client.LocateAsync($"{graph.Id}/make")).Locations);
        Assert.Equal(1, await client.RetryCampaignAsync(graph.Id.Text, ["make"]));
        await Lab.CompleteAsync(graph);
        Assert.Equal(("count make make", "made\n"), (TakeRuns(), await Lab.GetAsync($"{graph.Id}/make/big")));
    }

    [RequiresTool("nats-server")]
    public async Task A_reader_at_the_other_site_gets_an_input_that_was_lost_there()
    {
        string gate = Witness + ".gate";
        CampaignGraph graph =
            Orders.Graph([], Make, Placed.Gated("wait", gate).On("scope"), Count with { After = ["wait"] });
        await Lab.Agent.SubmitAsync(graph);
        await Lab.WhenAsync(graph, "make", activity => activity.State == ActivityState.Completed);

        await LoseAtHpcAsync();
        await File.WriteAllTextAsync(gate, "");

        await Lab.CompleteAsync(graph);
        Assert.Equal("count make make", TakeRuns());
    }

    private Task LoseAtHpcAsync()
    {
        Digest made = Digest.Of("made\n"u8);
        string campaigns = $"{Hpc.Agent.Options.Fabric.Root}/campaigns";
        Array.ForEach(Directory.GetFiles(campaigns, "big", SearchOption.AllDirectories), File.Delete);
        return Broker.Until.HoldsAsync(
            async () =>
            {
                await Hpc.Agent.Store.RemoveAsync(new HashSet<Digest> { made }, false, default);
                return Hpc.Agent.Store.SizeOf(made) is null;
            },
            LiveSite.Timeout,
            "hpc has lost the output");
    }
}
