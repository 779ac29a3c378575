using Swarm.Agent.Platform;
using Swarm.Agent.Staging;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Movers;
using Swarm.IntegrationTests.Sites;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Testbed;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Unordered activities may not publish different files at one place, wherever they run.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class DestinationTests
{
    private const string Conflict = "has published a different file at";

    [RequiresTool("nats-server", "rsync")]
    public async Task Two_agents_may_upload_to_one_URL_only_equal_files_or_in_order()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using LiveSwarm swarm = await StartAsync(host);
        async Task<string> FailureOf(string one, string two, bool isOrdered = false) => (await swarm["alpha"].RunAsync(
            Orders.Graph(
                [],
                Uploading("one", one, host).On("alpha"),
                Uploading("two", two, host).On("beta") with { After = isOrdered ? ["one"] : [] })))
            .RootCauseMessage;

        Assert.Matches($"{Conflict} 'rsync://.*/data/shelf/a'", await FailureOf("echo 1 > a", "echo 2 > a"));
        Assert.Contains(Conflict, await FailureOf("for i in $(seq 40); do echo $i > $i; done", "echo 0 > 33"));
        Assert.Empty(await FailureOf("echo 3 | tee a b", "echo 3 > a; echo 4 > c"));

        // Neither the size nor the second of writing tells these two apart.
        Assert.Empty(await FailureOf("echo 5 > a; touch -d @9 a", "echo 6 > a; touch -d @9 a", isOrdered: true));
        Assert.Equal("6\n", await File.ReadAllTextAsync(Path.Combine(host.Data, "shelf/a")));
    }

    [RequiresTool("nats-server", "rsync")]
    public async Task A_lost_result_that_is_made_again_leaves_the_upload_of_a_later_activity()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using LiveSwarm swarm = await StartAsync(host);
        LiveAgent alpha = swarm["alpha"];
        string gate = Path.Combine(alpha.Options.State, "gate");
        CampaignGraph graph = Orders.Graph(
            [],
            Uploading("draft", "echo draft > a; echo b > b$SWARM_ATTEMPT", host).On("beta"),
            Uploading("final", "echo the final > a", host).On("alpha") with { After = ["draft"] },
            Placed.Gated("wait", gate).On("alpha") with { After = ["final"] },
            Orders.Sh("read", "true").Reads("activity://draft").On("alpha") with { After = ["wait"] });
        await alpha.SubmitAsync(graph);
        await Until.HoldsAsync(
            () => alpha.QueryAsync(core => core.Queries.Find(graph.Id)?.Count(ActivityState.Completed) == 2),
            LiveSite.Timeout,
            "both have uploaded");
        FolderRemoval.Remove(swarm["beta"].Store.Folders.Campaign(graph.Id));
        File.Delete(swarm["beta"].Store.PathOf(Digest.Of("draft\n"u8), executable: false)!);

        await File.WriteAllTextAsync(gate, "");

        Assert.Equal(ActivityState.Completed, (await alpha.WaitForEndAsync(graph.Id)).State);
        Assert.True(File.Exists(Path.Combine(host.Data, "shelf/b2")));
        Assert.Equal("the final\n", await File.ReadAllTextAsync(Path.Combine(host.Data, "shelf/a")));
    }

    [RequiresTool("nats-server", "rsync")]
    public async Task A_reused_result_leaves_the_upload_of_an_unordered_activity()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using LiveSwarm swarm = await StartAsync(host);
        string uploaded = Path.Combine(host.Data, "shelf/a");
        ActivitySpec one = Uploading("one", "echo 1 > a", host).Reads("activity://wait").On("alpha");
        CampaignQueries first =
            await swarm["alpha"].RunAsync(Orders.Graph([], one, Orders.Sh("wait", "echo > out", "out")));
        ActivitySpec[] steps =
        [
            one,
            Orders.Sh("wait", $"until grep -q 22 '{uploaded}'; do sleep 0.05; done; echo > out", "out").On("alpha"),
            Uploading("two", "echo 22 > a", host).On("beta"),
        ];

        CampaignQueries resumed = await swarm["alpha"].RunAsync(CampaignGraph.Create(
            CampaignId.New(), first.Graph.Name, steps, [], new CampaignSettings { ResumeFrom = first.Graph.Id }));

        Assert.Contains(Conflict, resumed.Activity(0).RerunReason);
        Assert.Contains(Conflict, resumed.RootCauseMessage);
        Assert.Equal("22\n", await File.ReadAllTextAsync(uploaded));
    }

    [RequiresTool("nats-server")]
    public async Task One_path_at_two_agents_is_two_files_also_if_each_held_the_other_s_before()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        foreach ((int one, int two) in new[] { (1, 2), (2, 1) })
        {
            CampaignQueries ended = await swarm["alpha"].RunAsync(Orders.Graph(
                [],
                Shelving("one", $"echo {one} > a", "alpha://shelf"),
                Shelving("two", $"echo {two} > a", "beta://shelf")));

            Assert.Equal(ActivityState.Completed, ended.State);
        }
    }

    [RequiresTool("nats-server")]
    public async Task An_upload_is_refused_while_another_to_its_URL_has_no_result_yet()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        string gate = Path.Combine(swarm["alpha"].Options.State, "gate");
        ActivitySpec Waiting(string name, string url) =>
            Placed.Gated(name, gate) with { Outputs = [DataRef.Parse(url)] };
        CampaignGraph graph = Orders.Graph(
            [],
            Waiting("one", "rsync://localhost/shelf/out").On("alpha"),
            Waiting("two", "rsync://localhost/shelf/out/x").On("beta"));
        await swarm["alpha"].SubmitAsync(graph);
        await Until.HoldsAsync(
            () => swarm["beta"].QueryAsync(core => core.Queries.Find(graph.Id)?.Count(ActivityState.Running) == 2),
            LiveSite.Timeout,
            "both run");

        // The programs never end, so nothing is uploaded: the test makes their claims.
        Task ClaimAsync(string agent, string activity, string path, byte content) =>
            swarm[agent].Get<DestinationGuard>().ClaimAsync(
                Orders.Of(graph, activity),
                OutputManifest.Of([new OutputFile(path, 1, Digest.Of([content]), false)]),
                ActivityState.Running,
                default);
        await ClaimAsync("alpha", "one", "out/x", 1);
        await ClaimAsync("beta", "two", "x", 1);

        SwarmException refused = await Assert.ThrowsAsync<SwarmException>(() => ClaimAsync("beta", "two", "x", 2));
        Assert.StartsWith($"'one' {Conflict} 'rsync://localhost/shelf/out/x'", refused.Message);
    }

    [RequiresTool("nats-server")]
    public async Task Agents_that_share_a_folder_do_not_replace_each_other_s_file()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];

        // A root below the other agent's stands in for a mount, and the link gives the folder one path at both.
        string root = Path.Combine(alpha.Options.Fabric.Root, "beta");
        Directory.CreateDirectory(Path.Combine(root, "shelf"));
        Directory.CreateSymbolicLink(Path.Combine(alpha.Options.Fabric.Root, "shelf"), "beta/shelf");
        await swarm.AddAsync("beta", fabric => fabric with { Root = root });

        CampaignQueries ended = await alpha.RunAsync(Orders.Graph(
            [],
            Shelving("one", "echo 1 > a", "alpha://shelf"),
            Shelving("two", $"until [ -e '{root}/shelf/a' ]; do sleep 0.05; done; echo 2 > a", "beta://shelf")));

        Assert.Contains($"'one' {Conflict} 'beta://shelf/a'", ended.RootCauseMessage);
        Assert.Equal("1\n", alpha.Read("shelf/a"));
    }

    [RequiresTool("nats-server")]
    public async Task A_linked_site_s_results_are_compared_too()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["scope"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        await lab.LinkAsync(hpc);
        static CampaignGraph Graph(string second) => Orders.Graph(
            [],
            Shelving("one", "echo 1 > a", "site:hpc/node://shelf"),
            Shelving("two", second, "site:hpc/node://shelf"));

        await lab.RunAsync(Graph("echo 1 | tee a b"));

        Assert.Contains(
            $"{Conflict} 'site:hpc/node://shelf/a'", (await lab.Agent.RunAsync(Graph("echo 2 > a"))).RootCauseMessage);
    }

    [RequiresTool("nats-server", "rsync")]
    public async Task A_firing_that_replaces_the_different_upload_of_another_is_reported()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using LiveSwarm swarm = await StartAsync(host);
        CampaignSettings fired = new() { Metadata = new Dictionary<string, string> { ["trigger"] = "runs" } };
        async Task<string> WarningOf(string agent, string line)
        {
            CampaignGraph graph =
                CampaignGraph.Create(CampaignId.New(), "test", [Uploading("up", line, host).On(agent)], [], fired);
            Assert.Empty((await swarm[agent].RunAsync(graph)).RootCauseMessage);
            OutputManifest made =
                await swarm[agent].QueryAsync(core => core.Queries.Find(graph.Id)!.Activity(0).Outputs!);
            return await swarm[agent].Get<TriggerOverwrites>()
                .ReportAsync(Orders.Of(graph, "up"), made, new(new(), "", null!), default);
        }

        Assert.Empty(await WarningOf("alpha", "echo 1 > a"));
        Assert.Empty(await WarningOf("beta", "echo 1 | tee a b"));
        for (int i = 0; i < 9; i++)
        {
            Assert.Empty(await WarningOf("beta", $"echo 1 > other-{i}"));
        }

        Assert.Matches("replaced a different file at 'rsync://.*/shelf/b'", await WarningOf("alpha", "echo 2 > b"));
        Assert.Empty(await WarningOf("beta", "echo 2 > b"));
    }

    [RequiresTool("nats-server", "rsync")]
    public async Task An_earlier_firing_that_ends_last_leaves_the_upload_of_a_later_one()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using LiveSwarm swarm = await StartAsync(host);
        CampaignSettings fired = new() { Metadata = new Dictionary<string, string> { ["trigger"] = "runs" } };
        CampaignGraph Firing(string agent, string line) =>
            CampaignGraph.Create(CampaignId.New(), "test", [Uploading("up", line, host).On(agent)], [], fired);
        string gate = Path.Combine(host.Data, "gate");
        CampaignGraph earlier = Firing("alpha", $"until [ -e '{gate}' ]; do sleep 0.05; done; echo 1 | tee total own");
        CampaignGraph later = Firing("beta", "echo 2 > total");

        Task<CampaignQueries> first = swarm["alpha"].RunAsync(earlier);
        await Until.HoldsAsync(
            () => swarm["alpha"].QueryAsync(core => core.Queries.Find(earlier.Id) is not null),
            TimeSpan.FromMinutes(1),
            "the earlier firing is accepted");
        await swarm["beta"].RunAsync(later);
        await File.WriteAllTextAsync(gate, "");

        Assert.Empty((await first).RootCauseMessage);
        Assert.Equal("2\n", await File.ReadAllTextAsync(Path.Combine(host.Data, "shelf/total")));
        Assert.Equal("1\n", await File.ReadAllTextAsync(Path.Combine(host.Data, "shelf/own")));
    }

    private static async Task<LiveSwarm> StartAsync(RsyncHost host)
    {
        LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with { Movers = new() { RsyncPasswordFile = host.PasswordFile } };
        await swarm.AddAsync("alpha");
        await swarm.AddAsync("beta");
        return swarm;
    }

    private static ActivitySpec Uploading(string name, string line, RsyncHost host) =>
        Orders.Sh(name, $"mkdir shelf; cd shelf; {line}", host.Ref("shelf"));

    private static ActivitySpec Shelving(string name, string line, string destination) =>
        Orders.Sh(name, $"mkdir ../../out/shelf; cd ../../out/shelf; {line}", destination);
}
