using Grpc.Core;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Agents;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Sdk;
using Swarm.Sdk.Views;
using Swarm.Testbed;
using Xunit;

namespace Swarm.IntegrationTests.Sites;

/// <summary>Which work flows between connected sites, and which data follows it.</summary>
[Trait("Run", "CI")]
public sealed class DelegationTests
{
    [RequiresTool("nats-server")]
    public async Task A_chain_runs_at_another_site_and_only_what_is_read_crosses_the_link()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["scope", "desk"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        await lab.LinkAsync(hpc);
        lab.Write("raw/a.txt", "frame\n");
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "echo 2 > small; head -c 500000 /dev/urandom > unread", "small", "unread").On("desk"),
            Orders.Sh("blow", "mkdir big; for i in $(seq 40); do head -c 50000 /dev/urandom > big/$i; done; "
                + "cat raw/a.txt small > note; echo blown", "big", "note")
                .Reads("scope://raw", "activity://make/small").On("site:hpc"),
            (Orders.Sh("count", "", "n") with
            {
                Arguments = ["sh", "-c", "(ls $0 | wc -l; cat $1) > n", "activity://blow/big", "activity://blow/note"],
            }).Reads("activity://blow/big", "activity://blow/note").On("site:hpc/node"),
            Orders.Sh("home", "cp n copy", "copy").Reads("activity://count").On("site:lab/desk"));

        await lab.RunAsync(graph);

        Assert.Equal("40\nframe\n2\n", await lab.GetAsync($"{graph.Id}/home/copy"));
        Assert.Equal("site:hpc", $"{(await lab.ActivityAsync(graph, "count")).Agent}");
        Assert.InRange(await lab.BytesFromAsync(hpc), 1, 10_000);
        Assert.InRange(await hpc.BytesFromAsync(lab), 1, 10_000);
        Assert.Equal("blown\n", await lab.LogAsync(graph, "blow"));
        Assert.Equal("frame\n2\n", await lab.GetAsync($"{graph.Id}/blow/note"));
        Assert.Equal([ActivityState.Completed, ActivityState.Completed], await hpc.HostedAsync());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Work_and_data_also_flow_to_the_site_that_opens_the_connection_and_through_it_to_a_third()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["scope"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        await using LiveSite store = await LiveSite.StartAsync(
            "store", ["tape"], LiveSite.Everyone("lab") with { Data = ["open", "kept"] });
        await hpc.LinkAsync(lab, coresThere: 0, coresHere: 2);
        await lab.LinkAsync(store);
        store.Write("open/gain", "7\n");
        store.Write("closed/key", "secret\n");
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("fit", "head -c 20000000 /dev/zero > model; cat gain >> model", "model")
                .Reads("site:store/tape://open/gain").On("site:hpc"),
            Orders.Spec("transfer", [], "tape://kept").Reads("activity://fit") with { Name = "keep" },
            Orders.Sh("look", "cp gain seen", "seen").Reads("site:store/tape://open/gain").On("scope"));

        await lab.RunAsync(graph);

        Assert.Equal("site:store", $"{(await lab.ActivityAsync(graph, "keep")).Agent}");
        await Until.HoldsAsync(
            () => store.Agent.Read("kept/model")?[^2..] == "7\n", LiveSite.Timeout, "it is published");
        Assert.Equal("7\n", await lab.GetAsync("site:store/tape://open/gain"));
        SwarmException denied =
            await Assert.ThrowsAsync<SwarmException>(() => lab.GetAsync("site:store/tape://closed/key"));
        Assert.Equal(ErrorCode.NotAllowed, denied.Code);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Kept_data_does_not_leave_through_a_link_at_any_agent()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["scope", "store"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        await lab.LinkAsync(hpc);

        // One of the two is the gateway, which has to ask the other.
        foreach (LiveAgent holder in lab.Swarm.Agents)
        {
            string root = holder.Options.Fabric.Root;
            await File.WriteAllTextAsync(Path.Combine(Directory.CreateDirectory($"{root}/raw").FullName, "x"), "x");
            File.CreateSymbolicLink($"{root}/latest", "raw");
            CampaignGraph graph = CampaignGraph.Create(
                CampaignId.New(),
                "linked",
                [Orders.Sh("read", "cat x").Reads($"{holder.Name}://latest/x").On("site:hpc")],
                [],
                new() { KeptAtSite = [DataRef.Parse($"{holder.Name}://raw")] });

            Assert.Contains("through a link to data that is kept", (await lab.Agent.RunAsync(graph)).RootCauseMessage);
        }

        Assert.Empty(await hpc.HostedAsync());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Kept_data_does_not_leave_as_a_linked_output_or_as_the_copy_of_a_link()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["scope"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        await lab.LinkAsync(hpc);
        lab.Write("raw/x", "frame\n");
        File.CreateSymbolicLink($"{lab.Agent.Options.Fabric.Root}/latest", "raw");
        static CampaignGraph Graph(ActivitySpec make) => CampaignGraph.Create(
            CampaignId.New(),
            "linked",
            [make with { Name = "make" }, Orders.Sh("read", "true").Reads("activity://make").On("site:hpc")],
            [],
            new() { KeptAtSite = [DataRef.Parse("scope://raw")] });
        async Task<string> FailureOf(ActivitySpec make) => (await lab.Agent.RunAsync(Graph(make))).RootCauseMessage;

        foreach (string link in new[] { "ln -s x out", "ln x out", "mkdir out; ln -s ../x out/y" })
        {
            Assert.Contains(
                "is a link to the input 'x'", await FailureOf(Orders.Sh("", link, "out").Reads("scope://raw/x")));
        }

        Assert.Contains(
            "through a link to data that is kept",
            await FailureOf(Orders.Spec("transfer", [], "scope://copies").Reads("scope://latest/x")));
        Assert.Empty(await hpc.HostedAsync());

        await lab.RunAsync(Graph(Orders.Sh("", "wc -l < x > out", "out").Reads("scope://raw/x")));
        Assert.Equal([ActivityState.Completed], await hpc.HostedAsync());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task What_is_computed_from_kept_data_leaves_only_if_a_step_releases_it()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["scope"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        await lab.LinkAsync(hpc);
        lab.Write("raw/x", "frame\n");
        File.CreateSymbolicLink($"{lab.Agent.Options.Fabric.Root}/latest", "raw");
        static CampaignGraph Graph(string folder, bool releases) => CampaignGraph.Create(
            CampaignId.New(),
            "derived",
            [
                Orders.Sh("clean", "sort x > a", "a").Reads($"scope://{folder}/x").On("scope"),
                Orders.Sh("count", "wc -l a > b", "b").Reads("activity://clean").On("scope") with
                {
                    ReleasesOutputs = releases,
                },
                Orders.Sh("read", "cat b").Reads("activity://count").On("site:hpc"),
            ],
            [],
            new() { KeptAtSite = [DataRef.Parse("scope://raw")], KeepsResults = true });

        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(() => lab.Agent.SubmitAsync(Graph("raw", false)));
        Assert.Contains("call ReleaseFromSite()", refusal.Message);
        Assert.Contains(
            "through a link to data that is kept", (await lab.Agent.RunAsync(Graph("latest", false))).RootCauseMessage);
        Assert.Empty(await hpc.HostedAsync());

        await lab.RunAsync(Graph("raw", releases: true));
        Assert.Equal([ActivityState.Completed], await hpc.HostedAsync());
    }

    [RequiresTool("nats-server")]
    public async Task Waiting_work_overflows_to_a_free_site_unless_its_author_forbids_it()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["scope"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        await lab.LinkAsync(hpc);
        lab.Write("private/x", "x");
        string gate = Path.Combine(lab.Agent.Options.State, "gate");
        ActivitySpec Long(string name) => Placed.Gated(name, gate) with { ExpectedTime = TimeSpan.FromMinutes(10) };
        CampaignGraph busy = CampaignGraph.Create(
            CampaignId.New(), "busy", [Long("a"), Long("b"), Long("c")], [], new() { StaysAtSite = true });
        CampaignGraph more = CampaignGraph.Create(
            CampaignId.New(),
            "more",
            [Long("bound") with { StaysAtSite = true }, Long("reader").Reads("scope://private/x"), Long("free")],
            [],
            new() { KeptAtSite = [DataRef.Parse("scope://private")] });
        await lab.Agent.SubmitAsync(busy);
        await lab.WhenAsync(busy, "b", activity => activity.State == ActivityState.Running);

        await lab.Agent.SubmitAsync(more);
        await lab.WhenAsync(more, "free", activity => activity.State == ActivityState.Running);

        Assert.Contains(
            "it cannot go to site hpc: 'scope://private' is kept at this site",
            await lab.Agent.ExplainAsync(more.Id, "reader"));
        Assert.Contains("site hpc was last heard", string.Join(' ', await lab.Agent.ExplainAsync(more.Id, "free")));
        await File.WriteAllTextAsync(gate, "");
        await lab.CompleteAsync(busy);
        await lab.CompleteAsync(more);
        Assert.Equal([ActivityState.Completed], await hpc.HostedAsync());
    }

    [RequiresTool("nats-server")]
    public async Task A_site_accepts_nothing_until_both_its_quota_and_an_agent_allow_it()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["scope"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], new Agent.Configuration.AllowOptions
        {
            Owners = ["owner@lab"],
            Plugins = ["noop"],
        });
        await hpc.LinkAsync(lab, coresThere: 2);
        async Task<string> RefusalAsync(LiveSite from, string place) => (await Assert.ThrowsAsync<RpcException>(
            () => from.Agent.SubmitAsync(Orders.Graph([], Orders.Sh("x", "true").On(place))))).Status.Detail;

        Assert.Contains("site hpc: it accepts no work", await RefusalAsync(lab, "site:hpc"));
        Assert.Contains("none of its agents has an 'allow' rule for owner@hpc", await RefusalAsync(hpc, "site:lab"));
        Assert.Contains("no site 'hpx' is linked", await RefusalAsync(lab, "site:hpx"));

        await hpc.SetAsync(lab, quota => quota with { Cores = 1 });
        await Until.HoldsAsync(
            async () => (await lab.LinkToAsync(hpc))!.Offer.QuotaMilliCores > 0, LiveSite.Timeout, "the new quota");

        Assert.Contains("only the plugins 'noop', not 'shell'", await RefusalAsync(lab, "site:hpc"));
        await lab.RunAsync(Orders.Graph(
            [],
            [.. Enumerable.Range(0, 3)
                .Select(i => new ActivitySpec { Name = $"n{i}", Plugin = "noop" }.On("site:hpc"))]));
    }

    [RequiresTool("nats-server")]
    public async Task A_remote_failure_uses_the_retries_of_the_origin_and_shows_its_output()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["scope"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"], LiveSite.Everyone("lab"));
        await lab.LinkAsync(hpc);

        CampaignQueries ended = await lab.Agent.RunAsync(
            Orders.Graph([], Orders.Sh("bad", "echo no disk >&2; exit 3").On("site:hpc") with { Retries = 1 }));

        Assert.Equal((ActivityState.Failed, 2), (ended.State, ended.Activity(0).Attempt.Number));
        Assert.StartsWith("at site hpc, on node: ", ended.RootCauseMessage, StringComparison.Ordinal);
        Assert.Contains("no disk", ended.RootCauseMessage, StringComparison.Ordinal);
        Assert.Equal([ActivityState.Failed, ActivityState.Failed], await hpc.HostedAsync());
    }

    [RequiresTool("nats-server")]
    public async Task A_token_links_one_site_once()
    {
        await using LiveSite lab = await LiveSite.StartAsync("lab", ["scope"]);
        await using LiveSite hpc = await LiveSite.StartAsync("hpc", ["node"]);
        await using LiveSite other = await LiveSite.StartAsync("other", ["thief"]);
        string token = await hpc.InviteAsync("lab", 1);
        using SwarmClient first = lab.Connect();
        using SwarmClient second = other.Connect();

        SwarmException elsewhere = await Assert.ThrowsAsync<SwarmException>(() =>
            first.Sites.LinkAsync(token, SiteQuota.Default, [$"127.0.0.1:{other.Agent.Options.Port}"], default));
        await first.Sites.LinkAsync($" {token[..40]}\r\n{token[40..]}\n", SiteQuota.Default, [], default);
        SwarmException again =
            await Assert.ThrowsAsync<SwarmException>(
                () => second.Sites.LinkAsync(token, SiteQuota.Default, [], default));

        Assert.Equal((ErrorCode.PeerRefused, ErrorCode.PeerRefused), (elsewhere.Code, again.Code));
        Assert.Equal(["hpc"], (await first.Sites.ListAsync(default)).Sites.Select(site => site.Name));
        Assert.Empty((await second.Sites.ListAsync(default)).Sites);
        await Assert.ThrowsAsync<FormatException>(
            () => second.Sites.LinkAsync(token[..60], SiteQuota.Default, [], default));
    }
}
