using System.Text.RegularExpressions;
using Microsoft.AspNetCore.Http;
using Swarm.Agent.Control.Health;
using Swarm.Agent.Runtime;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Movers;
using Swarm.IntegrationTests.Sites;
using Swarm.IntegrationTests.Staging;
using Swarm.IntegrationTests.Workers;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Real agents wait for servers and for disk space, and compute nothing twice.</summary>
[Trait("Tier", "Full")]
public sealed class WaitingTests
{
    [RequiresTool("nats-server")]
    public async Task A_download_and_its_reuse_check_wait_for_a_busy_server()
    {
        int status = 503;
        await using WebHost host = await WebHost.StartAsync(context =>
        {
            context.Response.StatusCode = Volatile.Read(ref status);
            return context.Response.WriteAsync("genome");
        });
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent agent = swarm["alpha"];
        string server = $"http://127.0.0.1:{host.Port}";
        ActivitySpec use = Orders.Sh("use", "cat genome > out", "out").Reads($"{server}/genome");
        CampaignGraph first = Orders.Graph([], use);
        CampaignGraph resumed = CampaignGraph.Create(
            CampaignId.New(), "again", [use], [], new CampaignSettings { ResumeFrom = first.Id });

        CampaignQueries hasty = await agent.RunAsync(Orders.Graph([], use with { WaitLimit = TimeSpan.Zero }));
        Assert.Matches($"^it waited 0s for {server} .* 503", hasty.RootCauseMessage);
        foreach (CampaignGraph graph in new[] { first, resumed })
        {
            Volatile.Write(ref status, 503);
            await agent.SubmitAsync(graph);
            await AssertWaitsAsync(agent, graph, server);
            Volatile.Write(ref status, 200);

            ActivitySnapshot done = (await agent.WaitForEndAsync(graph.Id)).Activity(0);
            Assert.Equal((ActivityState.Completed, graph == resumed), (done.State, done.IsReused));
        }
    }

    [RequiresTool("nats-server", "rsync", "mount", AsRoot = true)]
    public async Task A_result_waits_in_its_attempt_for_its_upload_and_then_for_its_publication()
    {
        await using RsyncHost host = await RsyncHost.StartAsync();
        await using LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with { Movers = new() { RsyncPasswordFile = host.PasswordFile } };
        LiveAgent agent = await swarm.AddAsync("alpha");
        using TinyDisk remote = TinyDisk.Mount(Path.Combine(host.Data, "small"), megabytes: 4);
        using TinyDisk local = TinyDisk.Mount(Path.Combine(agent.Options.Fabric.Root, "small"), megabytes: 4);
        string[] ballast = [Path.Combine(remote.Path, "ballast"), Path.Combine(local.Path, "ballast")];
        Array.ForEach(ballast, file => File.WriteAllBytes(file, new byte[3 << 20]));
        CampaignGraph graph = Orders.Graph(
            [], Orders.Sh("make", "head -c 2M /dev/urandom | tee x > y", host.Ref("small/x"), "alpha://small/y"));

        await agent.SubmitAsync(graph);
        await AssertWaitsAsync(agent, graph, $"rsync://127.0.0.1:{host.Port}", hasResult: true);
        Assert.Equal(0, await agent.QueryAsync(core => core.Queries.Used.MilliCores));
        File.Delete(ballast[0]);
        await AssertWaitsAsync(agent, graph, "disk space", hasResult: true);
        File.Delete(ballast[1]);

        ActivitySnapshot done = (await agent.WaitForEndAsync(graph.Id)).Activity(0);
        Assert.Equal((ActivityState.Completed, Attempt.First), (done.State, done.Attempt));
        Assert.Equal(File.ReadAllBytes($"{remote.Path}/x"), File.ReadAllBytes($"{local.Path}/y"));
    }

    [RequiresTool("nats-server", "mount", AsRoot = true)]
    public async Task A_result_waits_for_space_to_list_its_copies_which_go_to_a_nearly_full_agent_last()
    {
        using TempFolder folder = new();
        using TinyDisk small = TinyDisk.Mount(folder.Below("small"), megabytes: 4);
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "roomy");
        LiveAgent tight = await swarm.AddAsync("tight", fabric => fabric with { Root = small.Path });
        LiveAgent agent = swarm["alpha"];
        using TinyDisk records = TinyDisk.Mount(agent.Store.Folders.Copies, megabytes: 1);
        File.WriteAllBytes($"{records.Path}/ballast", new byte[1 << 20]);
        static ActivitySpec Make(int i) => Orders.Sh($"m{i}", $"echo {i} > x", "x").On("alpha") with { Copies = 2 };
        CampaignGraph graph = Orders.Graph([], [.. Enumerable.Range(0, 8).Select(Make)]);

        await agent.SubmitAsync(graph);
        await AssertWaitsAsync(agent, graph, "disk space", hasResult: true);
        File.Delete($"{records.Path}/ballast");

        ActivitySnapshot done = (await agent.WaitForEndAsync(graph.Id)).Activity(0);
        Assert.Equal((ActivityState.Completed, Attempt.First), (done.State, done.Attempt));
        Assert.Equal((8, 0), (swarm["roomy"].Store.Copies.All.Length, tight.Store.Copies.All.Length));
        await agent.RunAsync(Orders.Graph([], Make(8) with { Copies = 3 }));
        Assert.Single(tight.Store.Copies.All);
    }

    [RequiresTool("nats-server")]
    public async Task Status_reports_work_whose_host_has_no_workers_or_drains_or_whose_input_is_at_an_absent_agent()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        (LiveSwarm swarm, LiveAgent head) = (lender.Swarm, lender.Agent);
        await (await lender.AddAsync()).Stop.CancelAsync();
        await lender.UntilAsync(queries => queries.View.Members[0].Capabilities.Workers!.Total.MilliCores == 0);
        swarm.Configure = options => options;
        LiveAgent alpha = await swarm.AddAsync("alpha");
        await swarm.AddAsync("holder");
        await lender.SubmitAsync(Orders.Sh("lent", "true").On("a"));
        await SaysAsync("'lent' .*a: no worker is connected.*'swarm worker start'");

        await alpha.Client.DrainAsync(new());
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "echo 1 > x", "x").On("holder"),
            Orders.Sh("use", "cat x").On("alpha") with { Inputs = [new(new DataRef.Output("make", "x"), "x")] });
        await alpha.SubmitAsync(graph);
        await SaysAsync("'use' .*alpha: it is draining.*drain alpha --resume");
        Assert.Matches("alpha: it is draining", await ShowAsync());

        await swarm.CrashAsync("holder");
        await alpha.Client.DrainAsync(new() { Resume = true });
        await SaysAsync("'use' .*waiting until .* for agent 'holder'.*evict holder");
        Assert.Matches("waiting until .* for agent 'holder'", await ShowAsync());
        Assert.Matches("needs outputs of holder", string.Concat(await alpha.ExplainAsync(graph.Id, "use")));
        Assert.Matches(
            "^waiting until",
            (await alpha.Client.ShowCampaignAsync(new() { Campaign = graph.Id.Text })).Activities[1].Note);

        CampaignGraph placed = Orders.Graph([], Orders.Sh("placed", "true").On("holder"));
        await alpha.SubmitAsync(placed);
        await SaysAsync("'placed' .* while agent 'holder' is away.*start holder");
        Assert.Matches("while agent 'holder' is away", string.Concat(await alpha.ExplainAsync(placed.Id, "placed")));

        ActivitySpec reader = Orders.Sh("late", "cat x").On("alpha").Reads("holder://x");
        CampaignGraph late = Orders.Graph([], reader, reader with { Name = "soon", WaitLimit = TimeSpan.FromHours(1) });
        await alpha.SubmitAsync(late);
        await AssertWaitsAsync(alpha, late, "agent 'holder'");
        await SaysAsync("'soon' .* and 2 more: .*the last of them waits until");

        await head.Client.EvictAsync(new() { Agent = "holder" });
        await SaysAsync("since agent 'holder' was evicted.*'swarm agent pardon holder', or cancel");
        Exception refusal = await Assert.ThrowsAnyAsync<Exception>(
            () => alpha.SubmitAsync(Orders.Graph([], Orders.Sh("there", "true").On("holder"))));
        Assert.Matches("'holder' was evicted", refusal.Message);

        async Task<string> ShowAsync() =>
            Assert.Single((await alpha.Client.ShowCampaignAsync(new() { Campaign = graph.Id.Text })).Waits).Reason;

        Task SaysAsync(string pattern) => Until.HoldsAsync(
            async () => (await head.Get<SwarmHealth>().CheckAsync(asksPeers: true, default)).Findings
                .Any(one => one.Check == "work" && Regex.IsMatch($"{one.What} {one.Remedy}", pattern)),
            TimeSpan.FromSeconds(60),
            $"status says: {pattern}");
    }

    private static async Task AssertWaitsAsync(
        LiveAgent agent, CampaignGraph graph, string subject, bool hasResult = false)
    {
        Assert.True(await agent.Get<ICoreReader>().WaitAsync(
            core => core.Queries.Find(graph.Id)!.Activity(0).Facts.Wait?.Awaited == subject,
            TimeSpan.FromSeconds(30),
            default));
        Assert.Contains(
            (await agent.Get<SwarmHealth>().CheckAsync(asksPeers: false, default)).Findings,
            one => one.Check == "work" && one.What.Contains($"UTC for {subject}: ", StringComparison.Ordinal)
                && one.What.Contains("the result is kept", StringComparison.Ordinal) == hasResult);
    }
}
