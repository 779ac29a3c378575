using Swarm.Agent.Configuration;
using Swarm.Agent.Workers.Pool;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Agents;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Workers;

/// <summary>The connection between a worker and its agent breaks.</summary>
[Trait("Tier", "Full")]
public sealed class WorkerOutageTests
{
    private const string Awaited = "unreachable, waiting until 2";

    [RequiresTool("nats-server")]
    public async Task Transfers_go_on_where_they_were_cut_and_the_program_runs_once()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await using WideAreaLink path = new(lender.Agent.Options.Port) { MaxBytes = 8 << 20 };
        lender.Start(new(await lender.NewTokenAsync()) { Address = path.Address, Copies = true, CacheMib = 1 });

        CampaignId id = await lender.SubmitAsync(
            Sh("make", "mkdir d; echo $SWARM_ATTEMPT > d/a; seq 1500000 > d/b; cp d/b d/c; echo end > d/z", "d"),
            Sh("use", "seq 1500000 | cmp - d/b && cmp d/b d/c && echo $(cat d/a d/z) $SWARM_ATTEMPT > x", "x")
                .Reads("activity://make"));

        Assert.Equal("1 end 1\n", await lender.ResultAsync(id, "use/x"));
        Assert.InRange(path.Bytes, 3 * path.MaxBytes, 6 * path.MaxBytes);
    }

    [RequiresTool("nats-server")]
    public async Task Each_attempt_is_awaited_for_its_lease_and_is_ended_if_its_worker_returns_later()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await using WideAreaLink path = new(lender.Agent.Options.Port);
        lender.Start(new(await lender.NewTokenAsync())
        {
            Address = path.Address,
            Copies = true,
            Cores = 3,
            Reconnect = TimeSpan.FromMilliseconds(1),
        });
        CampaignId id = await lender.SubmitAsync(
            Gated(lender, "kept") with { Lease = TimeSpan.FromHours(1) },
            Gated(lender, "expired") with { Lease = TimeSpan.FromSeconds(1) },
            Gated(lender, "short"));
        await LendingAgent.UntilAsync(() => Runs(lender, "kept") && Runs(lender, "expired") && Runs(lender, "short"));

        await path.CutAsync();
        await lender.UntilListedAsync(list => list.Workers is [{ Attempts: 3 } one] && one.Note.StartsWith(Awaited));
        await lender.UntilAsync(queries => queries.Find(id)!.Activity(1).State == ActivityState.Queued);
        await lender.UntilAsync(queries => queries.Find(id)!.Activity(2).Note.StartsWith(Awaited));
        await lender.AddAsync();
        await lender.UntilAsync(queries => queries.Find(id)!.Activity(2).State == ActivityState.Completed);
        File.WriteAllText(lender.PathOf("kept.gate"), "");
        await LendingAgent.UntilAsync(() => !Runs(lender, "kept"));
        Assert.True(Runs(lender, "expired") && Runs(lender, "short"));
        path.Mend();

        Assert.Equal("1\n", await lender.ResultAsync(id, "kept/x"));
        Assert.Equal("2\n2\n", await lender.ResultAsync(id, "expired/x") + await lender.ResultAsync(id, "short/x"));
        Assert.Equal("before\nafter\n", File.ReadAllText(lender.Agent.Store.Folders.OutputLog(new(id, 0), new(1))));
        await LendingAgent.UntilAsync(() => !Runs(lender, "expired") && !Runs(lender, "short"));
    }

    [RequiresTool("nats-server")]
    public async Task A_worker_that_returns_after_the_lease_keeps_the_programs_that_nobody_has_taken()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await using WideAreaLink path = new(lender.Agent.Options.Port);
        lender.Start(new(await lender.NewTokenAsync()) { Address = path.Address, Copies = true, Cores = 4 });
        CampaignId id = await lender.SubmitAsync(
            Gated(lender, "running") with { Lease = TimeSpan.FromSeconds(1) },
            Gated(lender, "ended") with { Lease = TimeSpan.FromSeconds(1) });
        await LendingAgent.UntilAsync(() => Runs(lender, "running") && Runs(lender, "ended"));

        await path.CutAsync();
        await lender.UntilAsync(queries => queries.Find(id)!.Count(ActivityState.Queued) == 2);
        await lender.UntilListedAsync(list => list.Workers is [{ Attempts: 2 } one] && one.Note.Contains("beyond"));
        File.WriteAllText(lender.PathOf("ended.gate"), "");
        await LendingAgent.UntilAsync(() => !Runs(lender, "ended"));
        path.Mend();

        await lender.UntilAsync(queries => queries.Find(id)!.Activity(0).State != ActivityState.Queued);
        File.WriteAllText(lender.PathOf("running.gate"), "");
        Assert.Equal("1\n1\n", await lender.ResultAsync(id, "running/x") + await lender.ResultAsync(id, "ended/x"));
    }

    [RequiresTool("nats-server")]
    public async Task An_allocation_stays_until_an_operator_gives_its_worker_up_and_that_gives_up_its_agent()
    {
        const string Start = "cp $SWARM_TOKEN_FILE $0; echo vm";
        WorkerGroupOptions group = new() { Name = "g", Cores = 1, Walltime = TimeSpan.FromDays(1) };
        await using LendingAgent lender = await LendingAgent.StartAsync((it, options) => options with
        {
            Workers = options.Workers with
            {
                Timeout = TimeSpan.FromSeconds(3),
                Groups = [group with { Start = ["sh", "-c", Start, it.PathOf("t")] }],
            },
        });
        await using WideAreaLink path = new(lender.Agent.Options.Port);
        CampaignId id = await lender.SubmitAsync(Gated(lender, "a") with { Lease = TimeSpan.FromHours(1) });
        await lender.UntilListedAsync(list => list.Allocations is [{ Job: "vm" }]);
        JumpingTime time = new();
        Task<string> worker = lender.Start(new(lender.PathOf("t")) { Address = path.Address }, time).Ended;
        await LendingAgent.UntilAsync(() => Runs(lender, "a"));

        // Without an attempt, the allocation would end after two timeouts.
        await path.CutAsync();
        long cut = time.GetTimestamp();
        await LendingAgent.UntilAsync(() => time.GetElapsedTime(cut).TotalSeconds > 8);
        Protocol.V1.ListWorkersReply awaited = await lender.Agent.Client.ListWorkersAsync(new());
        Assert.Equal(Assert.Single(awaited.Workers).Token, Assert.Single(awaited.Allocations).Name);
        await AwaitedViews.AssertAsync(
            lender.Agent, id, "a", awaited.Workers[0].Note, $"swarm worker revoke {awaited.Workers[0].Name}");
        time.Pass(TimeSpan.FromHours(1));
        await lender.Agent.Client.WorkerTokenAsync(new() { Revoke = awaited.Workers[0].Name });
        await lender.AddAsync();

        Assert.Equal("2\n", await lender.ResultAsync(id, "a/x"));
        await Assert.ThrowsAsync<SwarmException>(() => worker.WaitAsync(LendingAgent.Limit));
        Assert.False(Runs(lender, "a"));
    }

    [RequiresTool("nats-server")]
    public async Task A_suspended_worker_keeps_its_attempt_beyond_its_time_limit_and_its_original_end()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync(
            (_, options) => options with { Workers = options.Workers with { Timeout = TimeSpan.FromSeconds(18) } });
        await using WideAreaLink path = new(lender.Agent.Options.Port);
        JumpingTime time = new();
        lender.Start(new(await lender.NewTokenAsync()) { Address = path.Address, Walltime = new(3, 0, 0) }, time);
        CampaignId id = await lender.SubmitAsync(Gated(lender, "a") with { TimeLimit = TimeSpan.FromHours(1) });
        await LendingAgent.UntilAsync(() => Runs(lender, "a"));

        time.Jump = TimeSpan.FromDays(1);
        Backdate(lender, time.Jump + new TimeSpan(4, 0, 0));

        // In this state the log does not revoke it.
        await lender.UntilAsync(queries => queries.Runs.Single().State == ActivityState.StagingIn);
        await path.CutAsync();
        await lender.UntilAsync(queries => queries.Find(id)!.Activity(0).Note.StartsWith(Awaited));
        File.WriteAllText(lender.PathOf("a.gate"), "");
        path.Mend();
        Assert.Equal("1\n", await lender.ResultAsync(id, "a/x"));
    }

    [RequiresTool("nats-server")]
    public async Task Two_days_of_work_in_a_suspended_job_are_awaited_for_two_days()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await using WideAreaLink path = new(lender.Agent.Options.Port);
        lender.Start(new(await lender.NewTokenAsync()) { Address = path.Address });
        CampaignId id = await lender.SubmitAsync(Gated(lender, "a"));
        await LendingAgent.UntilAsync(() => Runs(lender, "a"));
        WorkerRun run = Backdate(lender, TimeSpan.FromDays(2));
        await lender.AddAsync();
        double? MinutesLeft() => (run.AwaitedUntil - TimeProvider.System.GetUtcNow())?.TotalMinutes;

        await path.CutAsync();
        await LendingAgent.UntilAsync(() => MinutesLeft() is > 35 and <= 40);
        lender.Agent.Get<WorkerPool>().Uses.GetOrAdd(run.Place.Grant, _ => new()).OnListed(isSuspended: true, default);

        await LendingAgent.UntilAsync(() => MinutesLeft() / 60 is > 47.9 and < 48.1);
        await lender.UntilAsync(queries => queries.Find(id)!.Activity(0).Note.EndsWith("whose job is suspended"));
    }

    [RequiresTool("nats-server")]
    public async Task A_sharing_worker_that_must_exit_during_a_cut_leaves_its_results_and_checkpoints()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        await using WideAreaLink path = new(lender.Agent.Options.Port);
        var worker = lender.Start(new(await lender.NewTokenAsync()) { Address = path.Address });
        string line = "if [ -e state ]; then cp state x; exit; fi; echo half > x; "
            + $"trap 'echo saved > state; exit 0' TERM; mkdir {lender.PathOf("cut")}; sleep 600 & wait";
        CampaignId id = await lender.SubmitAsync(
            Gated(lender, "done"), Sh("cut", line, "x") with { Checkpoint = new(["state"]) });
        await LendingAgent.UntilAsync(() => Runs(lender, "done") && Runs(lender, "cut"));

        await path.CutAsync();
        File.WriteAllText(lender.PathOf("done.gate"), "");
        await LendingAgent.UntilAsync(() => !Runs(lender, "done"));

        // An exit just before the stop could be the effect of a signal to all processes, and would not count.
        worker.Stop.CancelAfter(TimeSpan.FromSeconds(3));
        await lender.UntilAsync(queries => queries.Find(id)!.Activity(1).State == ActivityState.Queued);
        await lender.AddAsync();

        Assert.Equal("1\nsaved\n", await lender.ResultAsync(id, "done/x") + await lender.ResultAsync(id, "cut/x"));
    }

    [RequiresTool("nats-server", "mount", AsRoot = true)]
    public async Task A_full_disk_of_the_agent_ends_no_program_and_outputs_wait_unless_they_can_never_fit()
    {
        using TempFolder folder = new();
        using TinyDisk disk = TinyDisk.Mount(folder.Below("disk"), megabytes: 32);
        await using LendingAgent lender = await LendingAgent.StartAsync(
            (_, options) => options with { Fabric = options.Fabric with { Root = $"{disk.Path}/data" } });
        await using WideAreaLink path = new(lender.Agent.Options.Port);
        lender.Start(new(await lender.NewTokenAsync()) { Address = path.Address, Copies = true });
        CampaignId huge = await lender.SubmitAsync(Sh("huge", "head -c 40M /dev/zero > x", "x"));
        Assert.Contains("is full", (await lender.Agent.WaitForEndAsync(huge)).RootCauseMessage);
        await LendingAgent.UntilAsync(() => new DriveInfo(disk.Path).AvailableFreeSpace > 31 << 20);
        long sent = path.Bytes;
        File.WriteAllBytes($"{disk.Path}/ballast", new byte[30 << 20]);
        string line = $"seq 500000 > s; mv s state; until [ -e {lender.PathOf("gate")} ]; do sleep 0.1; done; "
            + "mv state x; echo attempt $SWARM_ATTEMPT >> x";
        CampaignId id = await lender.SubmitAsync(
            Sh("a", line, "x") with { Checkpoint = new(["state"], TimeSpan.FromSeconds(1)) });

        await LendingAgent.UntilAsync(() => path.Bytes - sent > 4 << 20);
        File.WriteAllText(lender.PathOf("gate"), "");
        await lender.UntilAsync(queries => queries.Find(id)!.Activity(0).Facts.Wait?.Kind == WaitKind.Disk);
        File.Delete($"{disk.Path}/ballast");

        Assert.Equal(
            $"{string.Join('\n', Enumerable.Range(1, 500000))}\nattempt 1\n", await lender.ResultAsync(id, "a/x"));
    }

    [RequiresTool("nats-server")]
    public async Task Nothing_is_adopted_on_an_older_worker_whose_runs_have_no_id()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync();
        WorkerPool pool = lender.Agent.Get<WorkerPool>();
        RunOrder order = Of(Graph([], Sh("a", "true")), "a") with { IsAdopted = true, Worker = "w" };

        foreach (string id in new[] { "", "kept" })
        {
            pool.Runs.Add(
                new(order.Activity, order.Attempt, "w", new() { Run = id, Shape = new() { Resources = new() } }));
            using IDisposable? lease = pool.Lease(order);
            Assert.Equal(id == "", lease is null);
        }

        Assert.Empty(pool.Runs.On("w"));
    }

    private static WorkerRun Backdate(LendingAgent lender, TimeSpan span)
    {
        WorkerPool pool = lender.Agent.Get<WorkerPool>();
        WorkerRun run = pool.Runs.On(pool.Sessions.Single().Name).Single();
        run.Place.BeganMillis -= (long)span.TotalMilliseconds;
        run.Place.EndsMillis = Math.Max(0, run.Place.EndsMillis - (long)span.TotalMilliseconds);
        return run;
    }

    private static ActivitySpec Gated(LendingAgent lender, string name) => Sh(
        name,
        $"f={lender.PathOf(name)}; echo before; [ $SWARM_ATTEMPT != 1 ] || {{ ln -s /proc/$$/cwd $f; "
            + "until [ -e $f.gate ]; do sleep 0.1; done; }; echo after; echo $SWARM_ATTEMPT > x",
        "x");

    private static bool Runs(LendingAgent lender, string name) => Directory.Exists(lender.PathOf(name));

    private sealed class JumpingTime : TimeProvider
    {
        private Action _tick = () => { };

        /// <summary>A worker takes a sudden change for a suspension.</summary>
        internal TimeSpan Jump { get; set; }

        internal void Pass(TimeSpan span)
        {
            for (TimeSpan end = Jump + span; Jump < end; _tick())
            {
                Jump += TimeSpan.FromSeconds(1);
            }
        }

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            _tick = period > TimeSpan.Zero ? () => callback(state) : _tick;
            return base.CreateTimer(callback, state, dueTime, period);
        }

        public override long GetTimestamp() => base.GetTimestamp() + (long)(Jump.TotalSeconds * TimestampFrequency);
    }
}
