using Swarm.EndToEndTests.Support;
using Swarm.Model;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Work at all three places goes on through every kind of outage of its agent.</summary>
[Trait("Tier", "Full")]
public sealed class LongWorkTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly string[] s_agents = ["a-1", "a-2", "b"];

    // Most waits include the start of a process, which takes over half a minute on an overloaded host.
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Each_program_starts_once_through_a_partition_a_freeze_a_crash_and_a_rolling_restart()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string[] flags =
        [
            "--set", $"lab.latencies={swarm.Home.File("sites.csv", "site,a,b\na,0,1\nb,1,0\n")}",
            "--set", $"lab.losses={swarm.Home.File("losses", "")}", "--set", "cores=2", "--set", "plugins=shell,slurm",
            "--set", "workers.groups.0.name=default", "--set", "workers.groups.0.cores=3",
        ];
        foreach (string name in s_agents)
        {
            await swarm.AddAsync(name, new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], flags));
        }

        string[] Step(string name) => ["--bash", name, ScriptFor(swarm), "--writes", "out", "--on", "b"];
        await swarm.WaitForCommonViewAsync(s_agents);

        // Each has only one place, because work this young would move at once.
        string id = await swarm.DispatchAsync(
            "a-1", ["c", .. Step("job"), "--by", "slurm", .. Step("local"), .. Step("remote"), "--cores", "3"]);
        await Until.HoldsAsync(() => swarm.Executions().Count >= 2, s_limit, "two programs");
        (await swarm.RunAsync("worker", "token", "--to", "token", "--agent", "b")).AssertSuccess();
        await using WideAreaLink path = new(new Uri($"tcp://{swarm["b"].Endpoint}").Port);
        await using ChildProgram worker = swarm.Home.Start(
            ["worker", "start", path.Address, "--token-file", "token", "--scratch", "scratch", "--cores", "3"]);
        await Until.HoldsAsync(() => swarm.Executions().Count >= 3, s_limit, "the worker's program");

        await DisturbAsync(swarm, swarm["b"], path);
        swarm.Open("gate");

        await AssertOnceAsync(swarm, id, "job", "local", "remote");
        Assert.Equal(["job at-slurm", "local at", "remote at-worker"], swarm.Executions().Order());
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_hosting_gateway_keeps_its_allocation_through_a_restart_and_its_result_after_that_has_ended()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm lab = TestSwarm.Empty(programs, output);
        await using TestSwarm hpc = TestSwarm.Empty(programs, output);
        string[] flags =
        [
            "--set", "plugins=shell,slurm", "--set", "workers.only=true", "--set", "workers.groups.0.name=cpu",
            "--set", "workers.groups.0.by=slurm", "--set", "workers.groups.0.max=2",
            "--set", "workers.groups.0.keptData=true",
        ];
        await lab.FoundSiteAsync("scope");
        await hpc.FoundSiteAsync("login", new([], [new("SLURM_CONF", cluster.Configuration)], flags));
        await lab.LinkAsync(hpc, "hpc");
        string id = await lab.DispatchAsync(
            "scope", "c", "--bash", "far", ScriptFor(hpc), "--writes", "out", "--on", "site:hpc");
        await Until.HoldsAsync(() => hpc.Executions().Count > 0, s_limit, "the program");
        string job = await GetOnlyJobAsync();

        await RestartAsync(hpc, "login");
        await WaitForWorkerAsync(hpc.Founder, times: 2);
        await lab.WaitForLinksAsync("connected");
        Assert.Equal(job, await GetOnlyJobAsync());
        await hpc.Founder.KillAsync();
        hpc.Open("gate");

        // An exit just before Slurm's signal could be its effect, and would not count.
        await Until.HoldsAsync(() => File.Exists(hpc.Home.File("ended")), s_limit, "the program's end");
        await Until.DelayAsync(TimeSpan.FromSeconds(3));
        await cluster.RunAsync("scancel", job);
        await hpc.Founder.StartAsync(LinkedSites.AllowFlags);

        await AssertOnceAsync(lab, id, "far");
        Assert.StartsWith("far at-worker", Assert.Single(hpc.Executions()));

        async Task<string> GetOnlyJobAsync() =>
            Assert.Single((await hpc.JsonAsync("worker", "list")).GetProperty("allocations").EnumerateArray())
                .GetProperty("job").GetString()!;
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task SIGTERM_ends_only_the_local_program()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string[] flags = ["--set", "cores=2", "--set", "plugins=shell,slurm", "--set", "grace=1s"];
        await swarm.AddAsync("a", new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], flags));
        (await swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        string[] Step(string name) => ["--bash", name, ScriptFor(swarm), "--writes", "out"];
        string near = await swarm.DispatchAsync("a", ["near", .. Step("job"), "--by", "slurm", .. Step("local")]);
        await Until.HoldsAsync(() => swarm.Executions().Count >= 2, s_limit, "two programs");
        await using ChildProgram worker =
            swarm.Home.Start(["worker", "start", "--token-file", "token", "--scratch", "scratch", "--cores", "3"]);
        await WaitForWorkerAsync(swarm["a"], times: 1);
        string far = await swarm.DispatchAsync("a", ["far", .. Step("remote"), "--cores", "3"]);
        await Until.HoldsAsync(() => swarm.Executions().Count >= 3, s_limit, "the worker's program");

        Signals.Terminate(swarm["a"].ProcessId);
        await swarm["a"].WaitForExitAsync(s_limit);
        Assert.Contains(swarm["a"].Log, line => line.Contains("2 activities go on without this agent"));
        await swarm["a"].StartAsync();
        await Until.HoldsAsync(() => swarm.Executions().Count >= 4, s_limit, "the local program again");
        swarm.Open("gate");

        await AssertOnceAsync(swarm, near, "job");
        await AssertOnceAsync(swarm, far, "remote");
        Assert.Equal(
            ["job", "local", "local", "remote"], swarm.Executions().Select(line => line.Split(' ')[0]).Order());
    }

    [RequiresTool("nats-server")]
    public async Task A_program_that_nobody_has_taken_over_goes_on_after_its_lease()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, s_agents);
        string id = await swarm.DispatchAsync(
            "a-1", "c", "--bash", "kept", ScriptFor(swarm), "--writes", "out", "--on", "b", "--lease", "0");
        Task ReachAsync(int attempt, ActivityState state) => swarm.Queries.FollowAsync(
            id, "a-1", s_limit, change => (change.Activity, change.Attempt, change.State) != ("kept", attempt, state));

        await ReachAsync(1, ActivityState.Running);
        Signals.Stop(swarm["b"].ProcessId);
        await ReachAsync(2, ActivityState.Queued);
        Signals.Continue(swarm["b"].ProcessId);
        await ReachAsync(2, ActivityState.Running);
        Signals.Kill(swarm["b"].ProcessId);
        await ReachAsync(3, ActivityState.Queued);
        await swarm["b"].StartAsync();
        await ReachAsync(3, ActivityState.Running);
        swarm.Open("gate");

        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "a-1")).State);
        Assert.Equal(["kept at"], swarm.Executions());
        Assert.Equal("before\nafter", (await swarm.RunAsync("activity", "logs", $"{id}/kept")).Output);
        string analysis = (await swarm.RunAsync("campaign", "analyze", id)).Output;
        Assert.True(analysis.Contains("No attempt of this campaign had to be repeated"), analysis);
    }

    private static string ScriptFor(TestSwarm swarm) =>
        $"echo $SWARM_ACTIVITY at${{SWARM_WORKER:+-worker}}${{SLURM_JOB_ID:+-slurm}} >> {swarm.ExecutionLog}; "
        + $"echo before; until [ -e {swarm.Home.File("gate")} ]; do sleep 0.5; done; echo after | tee out; "
        + $": > {swarm.Home.File("ended")}";

    private static async Task AssertOnceAsync(TestSwarm swarm, string id, params string[] names)
    {
        CampaignJson facts = await swarm.WaitForEndAsync(id, swarm.Founder.Name);
        foreach (string name in names)
        {
            Assert.Equal((name, "Completed", 1L), (name, facts.State, facts.AttemptsOf(name)));
            Assert.Equal("before\nafter", (await swarm.RunAsync("activity", "logs", $"{id}/{name}")).Output);
        }
    }

    private static Task WaitForWorkerAsync(TestAgent agent, int times) => Until.HoldsAsync(
        () => agent.Log.Count(line => line.Contains("has connected with", StringComparison.Ordinal)) >= times,
        s_limit,
        $"connection {times} of the worker");

    private static async Task RestartAsync(TestSwarm swarm, string agent)
    {
        await using ChildProgram restart = swarm.Home.Start(["agent", "restart", agent]);
        (await restart.WaitAsync(s_limit)).AssertSuccess();
    }

    private static async Task DisturbAsync(TestSwarm swarm, TestAgent holder, WideAreaLink workerPath)
    {
        Task ViewAsync(params string[] names) => Task.WhenAll(names.Select(name => Until.HoldsAsync(
            async () => (await swarm.GetMembersAsync(name)).SetEquals(names), s_limit, $"{name} sees {names.Length}")));

        swarm.Home.File("losses", "a b cut\nb a cut\n");
        await workerPath.CutAsync();
        await ViewAsync("a-1", "a-2");
        swarm.Home.File("losses", "");
        workerPath.Mend();
        await WaitForWorkerAsync(holder, times: 2);
        await ViewAsync(s_agents);

        Signals.Stop(holder.ProcessId);
        await ViewAsync("a-1", "a-2");
        Signals.Continue(holder.ProcessId);
        await ViewAsync(s_agents);

        Signals.Kill(holder.ProcessId);
        await ViewAsync("a-1", "a-2");
        holder.Launch();
        await WaitForWorkerAsync(holder, times: 1);
        await ViewAsync(s_agents);

        foreach (string name in s_agents)
        {
            await RestartAsync(swarm, name);
        }
    }
}
