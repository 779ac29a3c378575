using Swarm.Agent.Runtime;
using Swarm.Agent.Storage.Content;
using Swarm.Core.Queries;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>Attempts that continue from a checkpoint or with raised limits, on full agents.</summary>
[Trait("Run", "CI")]
public sealed class CheckpointTests
{
    // The first attempt saves its state and waits; a later one finds the state, must be able to write it, and ends.
    private const string Resumable = """
        if [ -e state/step ]; then echo more >> state/step && cp state/step result; exit; fi
        [ -n "$SAVES" ] && trap 'echo signalled >> state/step; exit 0' TERM
        mkdir state; echo first > step; mv step state/step
        sleep 600 & wait
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);
    private static readonly Digest s_first = Digest.Of("first\n"u8);

    [RequiresTool("nats-server")]
    public async Task The_attempt_after_a_time_limit_continues_from_the_checkpoint()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        ActivitySpec spec = Spec(interval: null, traps: true) with
        {
            TimeLimit = TimeSpan.FromSeconds(2),
            Retries = 3,
            RetryPolicy = new RetryPolicy(TimePercent: 1000),
        };

        CampaignQueries campaign = await swarm["alpha"].RunAsync(Orders.Graph([], spec));

        Assert.Equal("first\nsignalled\nmore\n", swarm["alpha"].Read($"campaigns/{campaign.Graph.Id}/long/result"));
    }

    [RequiresTool("nats-server")]
    public async Task Exit_code_85_keeps_the_checkpoint_and_another_failure_does_not()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        const string Legs = """
            echo $SWARM_ATTEMPT >> state; cp state result
            case $SWARM_ATTEMPT in 1) exit 85 ;; 2) exit 1 ;; esac
            """;
        ActivitySpec spec = Orders.Sh("long", Legs, "result") with { Retries = 2, Checkpoint = new(["state"]) };

        CampaignQueries campaign = await swarm["alpha"].RunAsync(Orders.Graph([], spec));

        Assert.Equal("1\n3\n", swarm["alpha"].Read($"campaigns/{campaign.Graph.Id}/long/result"));
    }

    [RequiresTool("nats-server")]
    public async Task A_drained_agent_interrupts_the_activity_and_another_continues_it()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        (CampaignGraph graph, LiveAgent first, LiveAgent other) = await StartAsync(swarm, traps: true);

        await first.Client.DrainAsync(new Protocol.V1.DrainRequest());
        await other.WaitForEndAsync(graph.Id);

        Assert.Equal("first\nsignalled\nmore\n", other.Read($"campaigns/{graph.Id}/long/result"));
        await other.Store.RemoveSpentAsync(TimeSpan.MaxValue, default);
        Assert.False(other.Holds(s_first));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_periodic_checkpoint_has_a_protected_copy_that_outlives_its_agent()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha", "beta");
        (CampaignGraph graph, LiveAgent first, LiveAgent other) = await StartAsync(swarm, traps: false);
        LedgerContentNeeds needs =
            new(other.Name, other.Get<ICoreReader>(), TimeProvider.System) { RecentlyArchived = () => [] };

        Assert.True(other.Holds(s_first));
        Assert.Contains(
            (await needs.GetAsync(CancellationToken.None))!.Manifests,
            manifest => manifest.Files![0].Digest == s_first);

        await swarm.CrashAsync(first.Name.Text);
        await other.WaitForEndAsync(graph.Id);
        Assert.Equal("first\nmore\n", other.Read($"campaigns/{graph.Id}/long/result"));
    }

    [RequiresTool("nats-server")]
    public async Task A_retry_gets_more_memory_and_the_failure_names_the_limit_and_the_peak()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        const string Grow = """
            python3 -c "import time; b = b'x' * (150 << 20); time.sleep(600 if $SWARM_ATTEMPT == 1 else 0)"
            """;
        ActivitySpec grow = Orders.Sh("grow", Grow) with { Resources = new Resources(1000, 100 << 20) };

        CampaignQueries campaign = await swarm["alpha"].RunAsync(Orders.Graph(
            [],
            grow with { Retries = 1, RetryPolicy = new RetryPolicy(MemoryPercent: 300) },
            grow with { Name = "fixed" }));

        Assert.Equal((ActivityState.Completed, 2), (campaign.Activity(0).State, campaign.Activity(0).Attempt.Number));
        Assert.Matches(@"\(limit 100 MiB, peak [0-9.]+ MiB\)", campaign.RootCauseMessage);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Only_a_Pegasus_job_continues_from_what_a_failed_attempt_left()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("alpha");
        const string Legs =
            "printf x >> state; cp state result; case $SWARM_ATTEMPT in 1) exit 1;; 2) kill -KILL $$;; esac";
        ActivitySpec spec =
            Orders.Sh("legs", Legs, "result") with { Retries = 2, Checkpoint = new CheckpointPolicy(["state"]) };
        CampaignSettings plain = new();
        CampaignSettings imported = new() { Metadata = new Dictionary<string, string>([PegasusTerms.Mark]) };

        foreach ((CampaignSettings settings, string result) in new[] { (imported, "xxx"), (plain, "x") })
        {
            CampaignGraph graph = CampaignGraph.Create(CampaignId.New(), "legs", [spec], [], settings);
            await swarm["alpha"].RunAsync(graph);
            Assert.Equal(result, swarm["alpha"].Read($"campaigns/{graph.Id}/legs/result"));
        }
    }

    private static ActivitySpec Spec(TimeSpan? interval, bool traps) => Orders.Sh("long", Resumable, "result") with
    {
        Environment = new Dictionary<string, string> { ["SAVES"] = traps ? "yes" : "" },
        Checkpoint = new CheckpointPolicy(["state"], interval, TimeSpan.FromSeconds(30)),
    };

    // Returns when both agents have read the first periodic checkpoint from the log.
    private static async Task<(CampaignGraph Graph, LiveAgent Holder, LiveAgent Other)> StartAsync(
        LiveSwarm swarm, bool traps)
    {
        CampaignGraph graph = Orders.Graph([], Spec(TimeSpan.FromSeconds(1), traps));
        (LiveAgent alpha, LiveAgent beta) = (swarm["alpha"], swarm["beta"]);
        await alpha.SubmitAsync(graph);
        foreach (LiveAgent agent in (LiveAgent[])[alpha, beta])
        {
            await Until.HoldsAsync(
                () => agent.QueryAsync(core => core.Queries.Find(graph.Id)?.Checkpoints.Any() == true),
                s_limit,
                "a checkpoint");
        }

        bool isAtAlpha = await alpha.QueryAsync(core => core.Queries.Find(graph.Id)!.Activity(0).Agent) == alpha.Name;
        return isAtAlpha ? (graph, alpha, beta) : (graph, beta, alpha);
    }
}
