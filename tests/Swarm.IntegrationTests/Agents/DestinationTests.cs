using Swarm.Agent.Staging;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Sites;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Testbed;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Unordered activities may not publish different files at one place, wherever they run.</summary>
[Trait("Tier", "Full")]
public sealed class DestinationTests
{
    private const string Conflict = "has published a different file at";

    [RequiresTool("nats-server")]
    public async Task Two_agents_may_fill_one_destination_only_with_equal_files_or_in_order()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with { Tags = ["disk"] };
        LiveAgent alpha = await swarm.AddAsync("alpha");
        await swarm.AddAsync("beta");
        async Task<string> FailureOf(string one, string two, bool isOrdered = false) => (await alpha.RunAsync(
            Orders.Graph(
                [],
                Shelving("one", one, "tag:disk://shelf").On("alpha"),
                Shelving("two", two, "tag:disk://shelf").On("beta") with { After = isOrdered ? ["one"] : [] })))
            .RootCauseMessage;

        Assert.Contains($"{Conflict} 'tag:disk://shelf/a'", await FailureOf("echo 1 > a", "echo 2 > a"));
        Assert.Contains(Conflict, await FailureOf("for i in $(seq 40); do echo $i > $i; done", "echo 0 > 33"));
        Assert.Empty(await FailureOf("echo 3 | tee a b", "echo 3 > a; echo 4 > c"));
        Assert.Empty(await FailureOf("echo 5 > a", "echo 6 > a", isOrdered: true));

        // These are two disks, on which the files of the previous campaign happen to be the other's new ones.
        CampaignQueries apart = await alpha.RunAsync(Orders.Graph(
            [], Shelving("one", "echo 6 > a", "alpha://shelf"), Shelving("two", "echo 5 > a", "beta://shelf")));
        Assert.Equal(ActivityState.Completed, apart.State);
    }

    [RequiresTool("nats-server")]
    public async Task An_upload_is_refused_while_another_to_its_URL_has_no_result_yet()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        string gate = Path.Combine(swarm["alpha"].Options.State, "gate");
        ActivitySpec Uploading(string name, string url) =>
            Placed.Gated(name, gate) with { Outputs = [DataRef.Parse(url)] };
        CampaignGraph graph = Orders.Graph(
            [],
            Uploading("one", "rsync://localhost/shelf/out").On("alpha"),
            Uploading("two", "rsync://localhost/shelf/out/x").On("beta"));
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

    private static ActivitySpec Shelving(string name, string line, string destination) =>
        Orders.Sh(name, $"mkdir ../../out/shelf; cd ../../out/shelf; {line}", destination);
}
