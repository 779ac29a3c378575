using Swarm.IntegrationTests.Agents;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.IntegrationTests.Sites;

/// <summary>What comes home, and how long the hosting site keeps the rest.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class HostedLifetimeTests : TwoSites
{
    [RequiresTool("nats-server")]
    public async Task Results_and_logs_outlive_the_hosted_campaign_and_the_link()
    {
        CampaignGraph graph = await RunAsync(
            null,
            Far("make", "echo x > tmp", "tmp") with { IsIntermediate = true },
            Far("far", "mkdir -p out/none; for i in $(seq 30); do echo $i > out/$i; done; echo said", "out")
                .Reads("activity://make"));
        await Hpc.Swarm.SnapshotAsync();
        await Lab.Swarm.SnapshotAsync();

        await ReleaseDownToAsync(0);
        await Hpc.Swarm.SnapshotAsync();
        await Hpc.Swarm.AddAsync("joiner");
        using SwarmClient client = Lab.Connect();
        await client.Sites.UnlinkAsync("hpc", default);

        Assert.Equal("30\n", await Lab.GetAsync($"{graph.Id}/far/out/30"));
        Assert.Equal("said\n", await Lab.LogAsync(graph, "far"));
        Assert.Equal(graph.Id, Assert.Single(Lab.Agent.Store.Copies.All).Campaign);
        await WhenNoFolderIsLeftAsync();
    }

    [RequiresTool("nats-server")]
    public async Task The_only_copy_stays_until_the_campaign_is_deleted_and_a_named_destination_for_good()
    {
        CampaignGraph lost = await RunAsync(null, Far("far", "echo lost > out", "out"));
        Lab.Agent.Store.Copies.Remove(Lab.Agent.Store.Copies.All);
        await Lab.Agent.Store.RemoveAsync(new HashSet<Digest> { Digest.Of("lost\n"u8) }, false, default);
        CampaignGraph graph = await RunAsync(
            null,
            Far("make", "echo big > big", "big"),
            Far("count", "wc -l < big > n", "n").Reads("activity://make"),
            Orders.Spec("transfer", [], "node://kept").Reads("activity://make") with { Name = "keep" });

        await ReleaseDownToAsync(3);
        Assert.Equal("big\n", await Lab.GetAsync($"{graph.Id}/make/big"));
        Assert.Equal("lost\n", await Lab.GetAsync($"{lost.Id}/far/out"));

        await Hpc.SetAsync(Lab, quota => quota with { ReclaimAfter = TimeSpan.FromDays(1) });
        using SwarmClient client = Lab.Connect();
        await client.DeleteCampaignAsync(graph.Id.Text, false, default);
        await client.DeleteCampaignAsync(lost.Id.Text, false, default);
        await WhenNoFolderIsLeftAsync();
        Assert.Equal("big\n", Hpc.Agent.Read("kept/big"));
    }

    [RequiresTool("nats-server")]
    public async Task A_command_writes_a_named_destination_and_only_its_other_results_come_home()
    {
        ActivitySpec far = Far("far", "mkdir big; seq 9999 > big/x; echo 1 > n", "site:hpc/node://shared/big", "n");

        await RunAsync(null, far);

        Assert.EndsWith("\n9999\n", Hpc.Agent.Read("shared/big/x"));
        Assert.Equal(2, await Lab.BytesFromAsync(Hpc));
        Lab.Write("raw", "an input is no output");
        ActivitySpec idle = Orders.Sh("idle", "true", "scope://copy/raw").Reads("scope://raw");
        Assert.Contains("did not create", (await Lab.Agent.RunAsync(Orders.Graph([], idle))).RootCauseMessage);
    }

    [RequiresTool("nats-server")]
    public async Task A_gateway_that_keeps_no_copies_passes_results_and_logs_on()
    {
        await Lab.Swarm.CrashAsync("scope");
        Lab.Swarm.Configure =
            options => options with { Fabric = options.Fabric with { KeepCopies = options.Name != "scope" } };
        LiveAgent gateway = await Lab.Swarm.AddAsync("scope");

        // The log shows the crashed process as connected at first, and a second member could take over from it.
        await Until.HoldsAsync(
            () => gateway.QueryAsync(core => core.Queries.Sites.Find(Hpc.Name)?.IsServedBy(core.Self) == true),
            LiveSite.Timeout,
            "the restarted agent is the gateway");
        LiveAgent store = await Lab.Swarm.AddAsync("store");

        CampaignGraph graph = await RunAsync(null, Far("far", "echo said | tee out", "out"));
        await gateway.Get<Agent.Copies.CopyPlacer>().RestoreAsync(default);

        Assert.Equal((0, 1), (gateway.Store.Copies.All.Length, store.Store.Copies.All.Length));
        await ReleaseDownToAsync(0);
        Directory.Delete(gateway.Store.Folders.Logs(graph.Id), recursive: true);
        Assert.Equal("said\n", await Lab.LogAsync(graph, "far"));
    }

    private Task WhenNoFolderIsLeftAsync() => Until.HoldsAsync(
        () => Directory.GetDirectories($"{Hpc.Agent.Options.Fabric.Root}/campaigns").Length == 0,
        LiveSite.Timeout,
        "hpc removes the folders");
}
