using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>On a real Slurm of two nodes, no mistake in a worker group becomes a silent wait.</summary>
[Trait("Tier", "Full")]
public sealed class SlurmWorkerGroupTests(TestPrograms programs, SlurmFixture slurm, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IClassFixture<SlurmFixture>, IAsyncLifetime
{
    // The node v1 lacks the tool.
    private const string Campaign = """
        var c = new Swarm.Sdk.Campaign("many");
        foreach (int i in Enumerable.Range(0, 12))
            c.Step("work", i).Bash($"case $SWARM_WORKER in v1*) mytool;; esac").On("group:cpu");
        await c.DispatchAsync();
        """;

    private readonly TestSwarm _swarm = TestSwarm.Empty(programs, output);

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        await _swarm.DisposeAsync();
        await slurm.Cluster.RunAsync("scancel", "--me");
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_pipeline_finishes_despite_a_mistyped_wall_time_and_a_broken_node()
    {
        await StartAsync();
        (await AddAsync("--walltime", "40h")).AssertRefused(2, "never run", "--walltime", "at most 1:00:00");
        (await AddAsync("--with", "partition=none")).AssertRefused(2, "Invalid partition");
        Assert.Contains("4 cores", (await AddAsync("--walltime", "40m", "--nodes", "2")).AssertSuccess().Output);
        (await _swarm.RunAsync("worker", "set", "cpu", "--min", "1")).AssertSuccess();
        await ShowsAsync("working", "worker", "list");

        CommandResult run = (await RunAsync(_swarm.Home, Campaign)).AssertSuccess();

        Assert.All(["avoids node v1", "Completed on login/v2"], text => Assert.Contains(text, run.Error));
        Assert.Contains("Node 'v1' of 'login' fails", (await _swarm.RunAsync("campaign", "analyze", "last")).Output);
        (await _swarm.RunAsync("worker", "remove", "cpu")).AssertSuccess();
        Assert.Contains("no agent has that worker group", (await RunAsync(_swarm.Home, Campaign)).Error);
        await slurm.Cluster.HoldsAsync(async () => (await slurm.Cluster.JobsAsync()).Length == 0, "no job is left");
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task If_the_only_node_is_broken_the_summary_says_how_to_get_another()
    {
        await StartAsync();
        (await AddAsync("--exclude", "v2")).AssertSuccess();

        CommandResult failed = await RunAsync(_swarm.Home, Campaign);

        Assert.Contains("swarm worker set cpu --exclude v1", failed.Output);
        Assert.Contains("cpu --exclude v1", (await RunAsync(_swarm.Home, Campaign.Replace("mytool", "false"))).Output);
        (await _swarm.RunAsync("worker", "set", "cpu", "--exclude", "")).AssertSuccess();
        (await _swarm.RunAsync("worker", "set", "cpu", "--exclude", "v1")).AssertSuccess();
        (await RunAsync(_swarm.Home, Campaign, "--resume")).AssertSuccess();
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_group_outlasts_its_agent_and_a_new_limit_is_reported_until_the_group_is_changed()
    {
        TestAgent agent = await StartAsync();
        await slurm.Cluster.RunAsync("scontrol", "create", "PartitionName=short", "Nodes=v2", "MaxTime=30");
        (await AddAsync("--with", "partition=short")).AssertSuccess();
        await agent.KillAsync();
        await slurm.Cluster.RunAsync("scontrol", "update", "PartitionName=short", "MaxTime=10");
        await agent.StartAsync();
        string id = await _swarm.DispatchAsync("login", "one", "--bash", "one", "true");

        await ReportsAsync("PartitionTimeLimit");
        (await _swarm.RunAsync("worker", "set", "cpu", "--walltime", "10m")).AssertSuccess();

        Assert.Equal("Completed", (await _swarm.WaitForEndAsync(id, "login")).State);
        Assert.DoesNotContain("PartitionTimeLimit", (await _swarm.RunAsync("status")).Output);
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_node_that_cannot_reach_the_agent_is_reported_and_another_is_tried()
    {
        await StartAsync();
        (await AddAsync("--launcher", "unshare --map-current-user --net")).AssertSuccess();
        await _swarm.DispatchAsync("login", "one", "--bash", "one", "true");

        await ReportsAsync("connected");

        Assert.Matches(@"No\s+connection[\s\S]*loopback", (await _swarm.RunAsync("status")).Output);
        await slurm.Cluster.HoldsAsync(
            async () => await slurm.Cluster.RunAsync("squeue", "-h", "-o", "%N %x") is "v2 v1" or "v1 v2", "it moves");
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_closed_partition_is_reported_until_it_opens()
    {
        await StartAsync();
        await slurm.Cluster.RunAsync("scontrol", "create", "PartitionName=closed", "Nodes=v2", "State=DOWN");
        (await AddAsync("--with", "partition=closed")).AssertSuccess();
        string id = await _swarm.DispatchAsync("login", "one", "--bash", "one", "true");

        await ReportsAsync("PartitionDown");
        await slurm.Cluster.RunAsync("scontrol", "update", "PartitionName=closed", "State=UP");

        Assert.Equal("Completed", (await _swarm.WaitForEndAsync(id, "login")).State);
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_suspended_job_is_reported_and_its_time_counts_against_no_limit()
    {
        await StartAsync();
        (await AddAsync("--min", "1", "--cores", "2")).AssertSuccess();
        await ShowsAsync("working", "worker", "list");
        string job = await slurm.Cluster.RunAsync("squeue", "-h", "-o", "%i");

        // Slurm cancels a suspended job with SIGKILL, which would leave the runtime's pipes.
        Assert.Contains(
            "DOTNET_EnableDiagnostics=0", await slurm.Cluster.RunAsync("scontrol", "write", "batch_script", job, "-"));
        (string runs, string gate) = (_swarm.Home.File("runs", ""), _swarm.Home.File("gate"));
        string line = $"echo >> {runs}; until [ -e {gate} ]; do sleep 0.2; done; sleep 0.5";
        Task<CommandResult> run = RunAsync(_swarm.Home, $$"""
            var c = new Swarm.Sdk.Campaign("paused");
            var (limit, lease) = (TimeSpan.FromSeconds(30), TimeSpan.FromHours(1));
            c.Step("job").Bash("{{line}}").By("slurm");
            c.Step("script").Bash("{{line}}").Within(limit).Lease(lease);
            c.Step("map").Run("sh", "-c", "{{line}}").By("map").With("count", "2").Within(limit).Lease(lease);
            await c.DispatchAsync();
            """);
        await Until.HoldsAsync(() => File.ReadAllLines(runs).Length == 3 || run.IsCompleted, Limit, "all run");
        Assert.False(run.IsCompleted, run.IsCompleted ? (await run).Error : "");
        string jobs = string.Join(',', await slurm.Cluster.JobsAsync());

        await slurm.Cluster.RunAsync("scontrol", "suspend", jobs);

        long since = TimeProvider.System.GetTimestamp();
        await ShowsAsync("suspended on v", "worker", "list");
        await ShowsAsync("'job' waits for a suspended batch job", "campaign", "analyze", "last");
        string status = (await _swarm.RunAsync("status")).Output;
        Assert.Matches($@"suspended\s+job\s+{job}\b", status);
        Assert.Matches(@"suspended\s+as\s+job", status);
        await Until.HoldsAsync(
            () => TimeProvider.System.GetElapsedTime(since).TotalSeconds > 32, Limit, "the limits have passed");
        File.WriteAllText(gate, "");
        await slurm.Cluster.RunAsync("scontrol", "resume", jobs);
        (await run).AssertSuccess();
        Assert.Equal(4, File.ReadAllLines(runs).Length);
        await Until.HoldsAsync(
            async () => !(await _swarm.RunAsync("status")).Output.Contains("suspended"), Limit, "the report ends");
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Work_that_a_suspended_worker_has_never_begun_moves_despite_its_lease()
    {
        await _swarm.AddAsync("login", new AgentLaunchOptions(
            [], [new("SLURM_CONF", slurm.Cluster.Configuration)], ["--set", "workers.timeout=15s"]));
        (await AddAsync("--min", "1", "--max", "2")).AssertSuccess();
        await ShowsAsync("working", "worker", "list");
        string suspend = $"export SLURM_CONF={slurm.Cluster.Configuration}; scontrol suspend $(squeue -h -t R -o %i)";

        CommandResult run = await RunAsync(_swarm.Home, $$"""
            var c = new Swarm.Sdk.Campaign("late");
            c.Step("one").Bash("true").Lease(TimeSpan.FromHours(1));
            System.Diagnostics.Process.Start("sh", ["-c", "{{suspend}}"]).WaitForExit();
            await c.DispatchAsync();
            """);

        run.AssertSuccess();
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_node_without_a_worker_is_reported()
    {
        await StartAsync();

        (await AddAsync("--min", "1", "--nodes", "2", "--launcher", "env")).AssertSuccess();

        await ShowsAsync("only 1 of the 2 workers", "status");
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_stopped_agent_leaves_nothing_queued()
    {
        await StartAsync();
        (await AddAsync("--min", "1", "--with", "flags=--hold")).AssertSuccess();
        await ShowsAsync("JobHeld", "worker", "list");

        (await _swarm.RunAsync("agent", "stop", "login")).AssertSuccess();

        Assert.Empty(await slurm.Cluster.JobsAsync());
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_flag_that_excludes_a_node_adds_to_the_nodes_that_the_group_excludes()
    {
        await StartAsync();

        foreach (string flag in new[] { "--exclude=v2", "--exclude v2", "-x v2" })
        {
            (await AddAsync("--exclude", "v1", "--with", $"flags={flag}")).AssertRefused(2, "not available");
        }

        (await AddAsync("--exclude", "v1", "--with", "flags=-x v1")).AssertSuccess();
        (await _swarm.RunAsync("worker", "set", "cpu", "--exclude", "v2")).AssertRefused(2, "Without v1,v2");
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_stop_counts_work_as_lost_and_an_agent_without_groups_uses_its_own_cores_again()
    {
        TestAgent agent = await StartAsync();
        (await AddAsync()).AssertSuccess();
        string runs = _swarm.Home.File("runs");
        string id = await _swarm.DispatchAsync(
            "login", "one", "--bash", "one", $"[ -z \"${{SWARM_WORKER-}}\" ] || {{ touch {runs}; sleep 600; }}");
        await Until.HoldsAsync(() => File.Exists(runs), Limit, "it runs on a worker");

        CommandResult stop = (await _swarm.RunAsync("agent", "stop", "login", "--grace", "5")).AssertSuccess();
        Assert.Contains("keep their batch jobs", stop.Error);
        await agent.WaitForExitAsync(Limit);
        await agent.StartAsync();
        var group = (await _swarm.JsonAsync("worker", "list")).GetProperty("groups")[0];
        Assert.True(group.GetProperty("lostCoreHours").GetDouble() > 0, $"{group}");

        (await _swarm.RunAsync("worker", "remove", "cpu")).AssertSuccess();
        await slurm.Cluster.RunAsync("scancel", "--me");
        await agent.KillAsync();
        await agent.StartAsync();
        Assert.Equal("Completed", (await _swarm.WaitForEndAsync(id, "login")).State);
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task The_allocation_of_the_last_node_is_not_given_up_for_another()
    {
        await StartAsync();
        await slurm.Cluster.RunAsync("scontrol", "create", "PartitionName=late", "Nodes=v1");
        (await AddAsync("--with", "partition=late")).AssertSuccess();
        await RunAsync(_swarm.Home, Campaign);
        (await _swarm.RunAsync("worker", "set", "cpu", "--cores", "1")).AssertSuccess();

        string id = (await _swarm.RunAsync("campaign", "retry", "last", "-o", "quiet")).AssertSuccess().Output.Trim();

        Assert.Equal("Failed", (await _swarm.WaitForEndAsync(id, "login")).State);
        Assert.DoesNotContain(_swarm["login"].Log, line => line.Contains("needs another allocation"));
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_new_minimum_neither_ends_an_allocation_nor_asks_for_one_too_many()
    {
        await StartAsync();
        (await AddAsync()).AssertSuccess();

        foreach (string min in new[] { "0", "1", "0" })
        {
            (await _swarm.RunAsync("worker", "set", "cpu", "--min", min)).AssertSuccess();
            await _swarm.WaitForEndAsync(await _swarm.DispatchAsync("login", "c", "--bash", "a", "sleep 3"), "login");
        }

        Assert.Single(_swarm["login"].Log, line => line.Contains("cpu was submitted"));
        Assert.Single(await slurm.Cluster.JobsAsync());
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task The_time_that_a_job_runs_without_its_agent_counts_as_idle()
    {
        TestAgent agent = await StartAsync();
        (await AddAsync("--min", "1", "--cores", "2")).AssertSuccess();
        await ShowsAsync("working", "worker", "list");
        (await _swarm.RunAsync("agent", "stop", "login")).AssertSuccess();
        await agent.WaitForExitAsync(Limit);
        await slurm.Cluster.RunAsync("scancel", "--me");
        await slurm.Cluster.HoldsAsync(async () => (await slurm.Cluster.JobsAsync()).Length == 0, "the job has ended");

        // The agent stopped three hours ago, and the job ended an hour later.
        string Find(string name) => Directory.GetFiles(agent.StateFolder, name, SearchOption.AllDirectories).Single();
        DateTime now = TimeProvider.System.GetUtcNow().UtcDateTime;
        File.SetLastWriteTimeUtc(Find("core-hours.json"), now.AddHours(-3));
        File.SetLastWriteTimeUtc(Find("w*.log"), now.AddHours(-2));
        string grants = Directory.GetFiles($"{agent.StateFolder}/workers", "w*.json").Single();
        File.WriteAllText(grants, File.ReadAllText(grants).Replace($"\"{now.Year}-", "\"2000-"));
        await agent.StartAsync();

        await Until.HoldsAsync(
            async () => (await _swarm.JsonAsync("worker", "list")).GetProperty("groups")[0]
                .GetProperty("idleCoreHours").GetDouble() is >= 2 and < 2.2,
            Limit,
            "two core-hours are counted");
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_group_whose_minimum_blocks_a_batch_job_is_named_with_the_remedy()
    {
        await StartAsync();
        (await AddAsync("--min", "1")).AssertSuccess();
        await ShowsAsync("working", "worker", "list");

        string id = await _swarm.DispatchAsync(
            "login", "c", "--bash", "a", "true", "--by", "slurm", "--with", "nodes=2", "--with", "exclusive=yes");

        await ShowsAsync("swarm worker set cpu --min 0", "campaign", "analyze", id);
        (await _swarm.RunAsync("worker", "set", "cpu", "--min", "0")).AssertSuccess();
        Assert.Equal("Completed", (await _swarm.WaitForEndAsync(id, "login")).State);
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task An_idle_allocation_makes_way_for_a_job_and_a_queued_one_goes_with_its_campaign()
    {
        await StartAsync();
        (await AddAsync("--idle", "1h")).AssertSuccess();
        await _swarm.WaitForEndAsync(await _swarm.DispatchAsync("login", "c", "--bash", "a", "true"), "login");

        string own = await slurm.Cluster.RunAsync("sbatch", "--parsable", "-N2", "--exclusive", "--wrap", "sleep 600");

        await slurm.Cluster.HoldsAsync(
            async () => await slurm.Cluster.RunAsync("squeue", "-h", "-o", "%i %t") == $"{own} R", "the job runs");
        string id = await _swarm.DispatchAsync("login", "c", "--bash", "a", "true");
        await slurm.Cluster.HoldsAsync(async () => (await slurm.Cluster.JobsAsync()).Length == 2, "one is queued");

        (await _swarm.RunAsync("campaign", "cancel", id)).AssertSuccess();

        await slurm.Cluster.HoldsAsync(async () => (await slurm.Cluster.JobsAsync()).Length == 1, "it is canceled");
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch", "srun", "mpicc.mpich", "mpirun.mpich")]
    public async Task An_MPI_step_gives_the_answer_of_a_plain_job_or_is_refused()
    {
        string source = _swarm.Home.File("size.c", """
            #include <mpi.h>
            #include <stdio.h>
            int main(int argc, char **argv) {
              int size;
              MPI_Init(&argc, &argv);
              MPI_Comm_size(MPI_COMM_WORLD, &size);
              printf("%d ranks\n", size);
              return MPI_Finalize();
            }
            """);
        (string program, string plain) = (_swarm.Home.File("size"), _swarm.Home.File("plain"));
        string answer = _swarm.Home.File("answer");
        string launch = $"UCX_NET_DEVICES=lo UCX_LOG_LEVEL=fatal HYDRA_IFACE=lo mpirun.mpich {program}";
        await slurm.Cluster.RunAsync("mpicc.mpich", source, "-o", program);
        await slurm.Cluster.RunAsync("sbatch", "--wait", "--nodes=1", "--ntasks=2", "--wrap", $"{launch} > {plain}");
        await StartAsync();
        (await AddAsync()).AssertSuccess();

        await RunAsync(_swarm.Home, $$"""
            var c = new Swarm.Sdk.Campaign("ranks");
            var first = c.Step("mpirun").Bash("{{launch}} > x; cp x {{answer}}").Needs(cores: 2).Writes("x");
            c.Step("direct").Bash("/usr/bin/srun -n 2 {{program}} & wait").Needs(cores: 2).Reads(first.Output);
            await c.DispatchAsync();
            """);

        Assert.All([plain, answer], file => Assert.Equal("2 ranks\n2 ranks\n", File.ReadAllText(file)));
        Assert.Contains("it calls srun", $"{await _swarm.JsonAsync("activity", "show", "last/direct")}");
        Assert.DoesNotContain("size", await slurm.Cluster.RunAsync("squeue", "-h", "-t", "all", "-o", "%j"));
    }

    private Task<TestAgent> StartAsync() =>
        _swarm.AddAsync("login", new AgentLaunchOptions([], [new("SLURM_CONF", slurm.Cluster.Configuration)], []));

    private Task<CommandResult> AddAsync(params string[] flags) => _swarm.RunAsync(["worker", "add", "cpu", .. flags]);

    private Task ShowsAsync(string text, params string[] command) => Until.HoldsAsync(
        async () => (await _swarm.RunAsync(command)).Output.Contains(text), Limit, $"{command[^1]} says {text}");

    private async Task ReportsAsync(string reason)
    {
        await ShowsAsync(reason, "worker", "list");
        await ShowsAsync("gets no nodes", "campaign", "analyze", "last");
        await ShowsAsync(reason, "campaign", "show", "last");
        await ShowsAsync(reason, "activity", "explain", "last/one");
        await ShowsAsync(reason, "status");
    }
}
