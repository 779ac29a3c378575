using System.Text;
using System.Text.RegularExpressions;
using Grpc.Core;
using Swarm.Agent.Control.Data;
using Swarm.Agent.Control.History;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Protocol.V1;
using Xunit;
using ActivityState = Swarm.Model.ActivityState;
using CampaignOwner = Swarm.Core.Authorisation.CampaignOwner;
using Digest = Swarm.Model.Digest;
using Placement = Swarm.Model.Placement;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Results that outlive their host: copies, retiring an agent, and a retry of what is lost.</summary>
[Trait("Run", "CI")]
public sealed class CopiesTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(60);
    private static readonly Digest s_result = Digest.Of("result\n"u8);

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Copies_exist_at_completion_and_are_restored_after_each_loss_until_the_campaign_is_deleted()
    {
        await using LiveSwarm swarm = await StartAsync("alpha", "beta", "gamma", "delta");
        CampaignGraph graph = Orders.Graph([], Make("delta") with { Copies = 2 });

        await swarm["alpha"].RunAsync(graph);

        Assert.Equal(2, swarm.Agents.Count(agent => agent.Holds(s_result)));
        Assert.Equal(2, (await LocateAsync(swarm["delta"], graph)).Length);
        await swarm.CrashAsync("delta");
        Assert.Equal("said\nwarned\n", await LogOfAsync(swarm.Agents.First(agent => !agent.Holds(s_result)), graph));
        await Until.HoldsAsync(() => KeepersOf(swarm) == 2, s_timeout, "the second copy is restored");
        foreach (LiveAgent agent in swarm.Agents)
        {
            Assert.Equal("said\nwarned\n", await LogOfAsync(agent, graph));
            Assert.Equal((0, 0), await agent.Store.RemoveAsync(KeptBy(agent), isDryRun: false, CancellationToken.None));
        }

        await swarm["alpha"].Client.DeleteCampaignAsync(new DeleteCampaignRequest { Campaign = graph.Id.Text });
        await Until.HoldsAsync(() => KeepersOf(swarm) == 0, s_timeout, "the copies are released");
        foreach (LiveAgent agent in swarm.Agents)
        {
            await agent.Get<GarbageCollector>().CollectAsync(CampaignOwner.Local, false, CancellationToken.None);
            Assert.Equal(0, agent.Store.Usage.Files);
        }
    }

    [RequiresTool("nats-server")]
    public async Task The_swarms_count_covers_earlier_results_and_failed_logs_but_not_an_activity_that_opts_out()
    {
        await using LiveSwarm swarm = await StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        CampaignGraph earlier = Orders.Graph([], Make("beta"));
        await alpha.RunAsync(earlier);
        RpcException refused = await Assert.ThrowsAsync<RpcException>(
            () => alpha.SubmitAsync(Orders.Graph([], Make("beta") with { Copies = 3 })));
        Assert.Contains("'make' asks for 3 copies, but only 2", refused.Status.Detail, StringComparison.Ordinal);
        Assert.False(alpha.Holds(s_result));

        await alpha.Client.CopiesAsync(new CopiesRequest { Count = 2 });
        await Until.HoldsAsync(() => KeepersOf(swarm) == 2, s_timeout, "the earlier result is copied");
        CampaignGraph later = Orders.Graph(
            [],
            Orders.Sh("make", "echo broken; exit 1") with { Placement = new("beta") },
            Orders.Sh("big", "echo big > out", "out") with { Placement = new("beta"), Copies = 1 },
            Orders.Sh("scratch", "echo scratch > out", "out") with { Placement = new("beta"), IsIntermediate = true });
        await alpha.RunAsync(later);

        Assert.True(alpha.Holds(s_result));
        Assert.True(alpha.Holds(Digest.Of("broken\n"u8)));
        Assert.False(alpha.Holds(Digest.Of("big\n"u8)) || alpha.Holds(Digest.Of("scratch\n"u8)));

        await alpha.Client.CopiesAsync(new CopiesRequest { Count = 1 });
        await Until.HoldsAsync(() => KeepersOf(swarm) == 0, s_timeout, "the copies are released");
    }

    // The agents wait the usual five minutes before they restore a copy, which a first copy must not need.
    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_usual_count_is_only_advice_until_a_suitable_host_joins_and_gets_the_earlier_results()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        LiveAgent alpha = swarm["alpha"];
        await AdvisesAsync("one copy.*run 'swarm data copies 2'");
        await Assert.ThrowsAsync<RpcException>(async () => await alpha.Client.CopiesAsync(new() { Count = 3 }));
        await alpha.Client.CopiesAsync(new CopiesRequest { Count = 2 });

        await RunWithoutWarningAsync(Make("alpha"));
        Assert.Equal(0, KeepersOf(swarm));
        await AdvisesAsync("one copy.*swarm invite");

        await swarm.AddAsync("edge", fabric => fabric with { KeepCopies = false });
        await AdvisesAsync("1 of 2 copies.*'fabric.keepCopies' is false");
        await RunWithoutWarningAsync(Orders.Sh("make", "echo later > out", "out") with { Placement = new("alpha") });

        LiveAgent archive = await swarm.AddAsync("archive");
        await Until.HoldsAsync(async () => (await FindingsAsync()).Length == 0, s_timeout, "the advice ends");
        Assert.True(archive.Holds(s_result) && archive.Holds(Digest.Of("later\n"u8)));

        async Task RunWithoutWarningAsync(ActivitySpec activity)
        {
            CampaignQueries ended = await alpha.RunAsync(Orders.Graph([], activity));
            Assert.Equal(ActivityState.Completed, ended.State);
            Assert.Empty((await alpha.ShowAsync(new ShowCampaignRequest { Campaign = ended.Graph.Id.Text })).Warnings);
        }

        async Task<HealthFinding[]> FindingsAsync()
        {
            HealthFinding[] findings =
                [.. (await alpha.Client.SwarmHealthAsync(new())).Findings.Where(one => one.Check == "copies")];
            Assert.All(findings, one => Assert.True(one.IsNote, one.What));
            return findings;
        }

        Task AdvisesAsync(string pattern) => Until.HoldsAsync(
            async () => await FindingsAsync() is [var one] && Regex.IsMatch($"{one.What} {one.Remedy}", pattern),
            s_timeout,
            $"the status says {pattern}");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_missing_copy_is_reported_with_its_cause_and_blocks_retiring_until_an_agent_takes_it()
    {
        await using LiveSwarm swarm = await StartAsync("alpha");
        await swarm.AddAsync("edge", fabric => fabric with { KeepCopies = false });
        LiveAgent alpha = swarm["alpha"];

        CampaignQueries ended = await alpha.RunAsync(Orders.Graph([], Make("alpha") with { Copies = 2 }));

        Assert.Equal(ActivityState.Completed, ended.State);
        Assert.Matches(
            $@"^results of campaign {ended.Graph.Id}: 1 of 2 copies \(edge: .* its 'fabric.keepCopies' is false\)$",
            (await alpha.StatusAsync()).MissingCopies);
        RpcException refused = await Assert.ThrowsAsync<RpcException>(() => RetireAsync(alpha));
        Assert.Contains("has not retired", refused.Status.Detail, StringComparison.Ordinal);

        LiveAgent archive = await swarm.AddAsync("archive");
        await Until.HoldsAsync(
            async () => (await alpha.StatusAsync()).MissingCopies.Length == 0, s_timeout, "the second copy is made");
        Assert.True(archive.Holds(s_result));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_retired_agent_leaves_its_results_logs_and_the_intermediates_of_a_failed_campaign()
    {
        await using LiveSwarm swarm = await StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        string gate = Path.Combine(alpha.Options.State, "gate");
        CampaignGraph graph = Orders.Graph(
            [],
            Make("beta"),
            Orders.Sh("many", "mkdir d; for i in $(seq 40); do echo $i > d/$i; done", "d") with
            {
                Placement = new("beta"),
            },
            Orders.Sh("part", "echo part > p", "p") with { Placement = new("beta"), IsIntermediate = true },
            Orders.Sh("gate", $"test -e {gate}") with { Placement = new("alpha") },
            Orders.Sh("use", "cat p > whole", "whole").Reads("activity://part/p") with { After = ["gate"] });
        CampaignQueries ran = await alpha.RunAsync(graph);

        // The final outputs have been evicted, and exist only as published files.
        foreach (Digest evicted in (Digest[])[s_result, Digest.Of("7\n"u8), ran.Activity(1).Outputs!.Digest])
        {
            File.Delete(swarm["beta"].Store.PathOf(evicted, executable: false)!);
        }

        await RetireAsync(swarm["beta"]);
        await swarm.CrashAsync("beta");
        await swarm.WaitForViewAsync();
        await File.WriteAllTextAsync(gate, "");
        RetryCampaignReply retry = await RetryAsync(alpha, graph);
        CampaignQueries ended = await alpha.WaitForEndAsync(graph.Id);

        Assert.Equal((2, 0, ""), (retry.Reopened, retry.Lost, retry.Warning));
        Assert.Equal(ActivityState.Completed, ended.State);
        Assert.Equal(Attempt.First, ended.Activity(2).Attempt);
        Assert.Equal("said\nwarned\n", await LogOfAsync(alpha, graph));
        HashSet<Digest> results =
            [s_result, .. Enumerable.Range(1, 40).Select(i => Digest.Of(Encoding.UTF8.GetBytes($"{i}\n")))];
        Assert.Superset(results, KeptBy(alpha).ToHashSet());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_retry_remakes_a_lost_result_with_its_lost_inputs_and_names_what_it_cannot()
    {
        await using LiveSwarm swarm = await StartAsync("alpha", "beta");
        LiveAgent alpha = swarm["alpha"];
        await alpha.Client.DrainAsync(new DrainRequest());
        CampaignGraph graph = Orders.Graph(
            [],
            Orders.Sh("make", "cat p > out", "out").Reads("activity://part/p"),
            Orders.Sh("part", "printf 'res' > p; echo ult >> p", "p"),
            Orders.Sh("pinned", "echo pinned > out", "out") with { Placement = new("beta") },
            Orders.Sh("silent", "true"));
        await alpha.RunAsync(graph);
        Assert.Equal(0, (await RetryAsync(alpha, graph)).Reopened);
        await swarm.CrashAsync("beta");
        await swarm.WaitForViewAsync();
        await alpha.Client.DrainAsync(new DrainRequest { Resume = true });

        RetryCampaignReply retry = await RetryAsync(alpha, graph);
        CampaignQueries ended = await alpha.WaitForEndAsync(graph.Id);

        Assert.Equal((1, 1), (retry.Reopened, retry.Lost));
        Assert.Contains("For 'pinned', no member can run it", retry.Warning, StringComparison.Ordinal);
        Assert.Equal(ActivityState.Completed, ended.State);
        Assert.Equal(["alpha"], await LocateAsync(alpha, graph));
        Assert.Equal(Attempt.First, ended.Activity(3).Attempt);
    }

    private static ActivitySpec Make(string agent) =>
        Orders.Sh("make", "echo said; echo warned >&2; echo result > out", "out") with
        {
            Placement = new Placement(agent),
        };

    private static async Task<LiveSwarm> StartAsync(params string[] names)
    {
        LiveSwarm swarm = await LiveSwarm.StartAsync();
        swarm.Configure = options => options with
        {
            Fabric = options.Fabric with { RestoreCopiesAfter = TimeSpan.FromMilliseconds(100) },
        };
        foreach (string name in names)
        {
            await swarm.AddAsync(name);
        }

        return swarm;
    }

    private static int KeepersOf(LiveSwarm swarm) => swarm.Agents.Count(agent => agent.Store.Copies.All.Length > 0);

    private static Digest[] KeptBy(LiveAgent agent) => agent.Store.Copies.Digests(agent.Store.TryOpen);

    private static async Task<RetryCampaignReply> RetryAsync(LiveAgent agent, CampaignGraph graph) =>
        await agent.Client.RetryCampaignAsync(new RetryCampaignRequest { Campaign = graph.Id.Text });

    private static async Task RetireAsync(LiveAgent agent)
    {
        using AsyncServerStreamingCall<RetireProgress> call = agent.Client.Retire(new RetireRequest());
        await call.ResponseStream.ReadAllAsync().ToListAsync();
    }

    private static async Task<string[]> LocateAsync(LiveAgent agent, CampaignGraph graph) =>
    [
        .. (await agent.Client.LocateAsync(new LocateRequest { Reference = $"{graph.Id}/make" }))
            .Locations.Select(one => one.Agent),
    ];

    private static async Task<string> LogOfAsync(LiveAgent agent, CampaignGraph graph)
    {
        LogsRequest request = new() { Campaign = graph.Id.Text, Activity = "make" };
        List<LogChunk> chunks = await agent.Get<ActivityRequestHandler>()
            .LogsAsync(request, CampaignOwner.Local, CancellationToken.None).ToListAsync();
        return string.Concat(chunks.Select(chunk => chunk.Content.ToStringUtf8()));
    }
}
