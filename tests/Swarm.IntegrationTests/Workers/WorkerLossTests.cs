using Swarm.Agent.Workers.Node;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Workers;

/// <summary>Workers and their agent come and go. That uses no retry.</summary>
public sealed class WorkerLossTests
{
    [RequiresTool("nats-server")]
    public async Task A_preempted_program_that_exits_with_0_has_no_result_and_continues_from_its_checkpoint()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        var first = await lender.AddAsync();
        string line = "if [ -e state ]; then cp state x; exit; fi; echo half > x; "
            + $"trap 'echo saved > state; exit 0' TERM; touch {lender.PathOf("runs")}; sleep 60 & wait";
        CampaignId id = await lender.SubmitAsync(Sh("a", line, "x") with { Checkpoint = new(["state"]) });
        await LendingAgent.UntilAsync(() => File.Exists(lender.PathOf("runs")));

        await first.Stop.CancelAsync();

        Assert.Equal("it was stopped", await first.Ended.WaitAsync(LendingAgent.Limit));
        Assert.Empty(Directory.GetDirectories(lender.PathOf("scratch")));
        await lender.AddAsync();
        Assert.Equal("saved\n", await lender.ResultAsync(id, "a/x"));
        await lender.UntilListedAsync(
            list => list.Groups is [{ UsedCoreHours: > 0, LostCoreHours: 0, BusyMilliCores: 0, IsWorkersOnly: true }]);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public Task A_step_that_outgrows_its_worker_fails_and_its_neighbour_runs_on() => OutgrowsAsync(hog => hog);

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public Task So_does_the_element_of_a_map() => OutgrowsAsync(
        hog => hog with { Plugin = "map", Options = new Dictionary<string, string> { ["count"] = "1" } });

    private static async Task OutgrowsAsync(Func<ActivitySpec, ActivitySpec> shape)
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        lender.Start(new WorkerSettings(await lender.NewTokenAsync()) { MemoryMib = 50 });
        (string runs, string gate) = (lender.PathOf("runs"), lender.PathOf("gate"));
        CampaignId calm = await lender.SubmitAsync(
            Sh("calm", $"touch {runs}; until [ -e {gate} ]; do sleep 0.2; done; echo $SWARM_ATTEMPT > x", "x"));
        await LendingAgent.UntilAsync(() => File.Exists(runs));

        CampaignId hog =
            await lender.SubmitAsync(shape(Sh("hog", "{ head -c 100M /dev/zero; sleep 60; } | tail > x", "x")));

        await lender.UntilAsync(queries => queries.Find(hog)!.Activity(0).Attempt != Attempt.First);
        File.WriteAllText(gate, "");
        Assert.Equal("1\n", await lender.ResultAsync(calm, "calm/x"));
        Assert.Equal(ActivityState.Failed, (await lender.Agent.WaitForEndAsync(hog)).State);
        Assert.Contains(
            "its worker ran out of memory",
            $"{await lender.Agent.ShowAsync(new Protocol.V1.ShowCampaignRequest { Campaign = hog.Text })}");
    }

    [RequiresTool("nats-server")]
    public async Task A_lost_worker_leaves_its_periodic_checkpoint_and_a_map_does_not_trust_its_journal()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        string token = await lender.NewTokenAsync();
        var first = lender.Start(new WorkerSettings(token) { Copies = true });
        string element = "[ $SWARM_ELEMENT$SWARM_ATTEMPT != 21 ] || { touch " + lender.PathOf("runs")
            + "; sleep 60; }; echo $SWARM_ELEMENT >> x";
        CampaignId id = await lender.SubmitAsync(
            Sh("a", "if [ -e state ]; then cp state x; else echo saved > s; mv s state; sleep 60; fi", "x") with
            {
                Checkpoint = new(["state"], TimeSpan.FromSeconds(1)),
            },
            Spec("map", ["sh", "-c", element], "x", ("count", "3"), ("continue", "yes")) with { Name = "each" });
        await lender.UntilAsync(
            queries => queries.Find(id)!.Activity(0).Checkpoint is not null && File.Exists(lender.PathOf("runs")));

        await lender.Agent.Client.WorkerTokenAsync(new() { Revoke = Path.GetFileName(token) });

        Assert.Equal("its token was revoked", await first.Ended.WaitAsync(LendingAgent.Limit));
        await lender.AddAsync();
        Assert.Equal("saved\n", await lender.ResultAsync(id, "a/x"));
        Assert.Equal("0\n1\n2\n", await lender.ResultAsync(id, "each/x"));
        await lender.UntilListedAsync(list => list.Groups is [{ LostCoreHours: > 0, BusyMilliCores: 0 }]);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_Pegasus_job_can_delete_its_checkpoint_but_does_not_lose_it_when_it_is_killed()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await lender.AddAsync();
        CampaignSettings imported = new() { Metadata = new Dictionary<string, string>([PegasusTerms.Mark]) };

        foreach ((string end, string result) in new[] { ("exit 1", "3"), ("kill -9 $$", "13") })
        {
            string legs = "printf $SWARM_ATTEMPT >> state; cp state x; "
                + $"case $SWARM_ATTEMPT in 1) exit 85;; 2) rm state; {end};; esac";
            ActivitySpec spec = Sh("a", legs, "x") with { Retries = 2, Checkpoint = new(["state"]) };
            CampaignGraph graph = CampaignGraph.Create(CampaignId.New(), "legs", [spec], [], imported);
            await lender.Agent.SubmitAsync(graph);

            Assert.Equal(result, await lender.ResultAsync(graph.Id, "a/x"));
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_preempted_map_continues_with_the_files_of_its_finished_elements()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        var first = await lender.AddAsync();
        string element = "[ $SWARM_ELEMENT$SWARM_ATTEMPT != 11 ] || { touch " + lender.PathOf("runs")
            + "; sleep 60; }; echo $SWARM_ELEMENT.$SWARM_ATTEMPT >> x";
        CampaignId id = await lender.SubmitAsync(
            Spec("map", ["sh", "-c", element], "x", ("count", "2"), ("continue", "yes")) with { Name = "each" });
        await LendingAgent.UntilAsync(() => File.Exists(lender.PathOf("runs")));

        await first.Stop.CancelAsync();
        await first.Ended.WaitAsync(LendingAgent.Limit);
        await lender.AddAsync();

        Assert.Matches(@"^0\.1\n1\.[2-9]\n$", await lender.ResultAsync(id, "each/x"));
    }

    [RequiresTool("nats-server")]
    public async Task An_agent_that_ends_its_attempts_ends_their_programs_and_its_worker_waits_for_the_next()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await lender.AddAsync();
        string pid = lender.PathOf("pid");
        CampaignId id = await lender.SubmitAsync(
            Sh("a", $"[ -e {pid} ] || {{ echo $$ > {pid}.; mv {pid}. {pid}; sleep 600; }}; echo done > x", "x"));
        await LendingAgent.UntilAsync(() => File.Exists(pid));

        await lender.Swarm.CrashAsync("a");
        await LendingAgent.UntilAsync(() => !Directory.Exists($"/proc/{File.ReadAllText(pid).Trim()}"));
        await lender.Swarm.AddAsync("a");

        Assert.Equal("done\n", await lender.ResultAsync(id, "a/x"));
    }

    [RequiresTool("nats-server")]
    public async Task A_worker_exits_when_it_is_idle_or_its_time_is_up()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        WorkerSettings settings = new(await lender.NewTokenAsync());

        string[] reasons = await Task.WhenAll(
            lender.Start(settings with { Idle = TimeSpan.FromSeconds(1) }).Ended,
            lender.Start(settings with { Walltime = TimeSpan.FromSeconds(2) }).Ended).WaitAsync(LendingAgent.Limit);

        Assert.Equal(["it was idle", "its wall time has ended"], reasons);
        await lender.UntilAsync(queries => queries.View.Members[0].Capabilities.Workers!.Total.MilliCores == 0);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_broken_worker_costs_each_activity_at_most_one_retry()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await lender.AddAsync(copies: true);
        await lender.AddAsync(copies: false);
        await lender.UntilAsync(queries => queries.View.Members[0].Capabilities.Workers!.Total.MilliCores == 4000);
        const string Line = "pwd | grep -q scratch && exit 1; sleep 1; echo good > x";

        CampaignId id = await lender.SubmitAsync(
            [.. Enumerable.Range(0, 6).Select(i => Sh($"a{i}", Line, "x") with { Retries = 1 })]);

        Assert.Equal("good\n", await lender.ResultAsync(id, "a5/x"));
    }
}
