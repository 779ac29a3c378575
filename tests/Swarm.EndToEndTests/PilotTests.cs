using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent that launches pilots on a real cluster.</summary>
[Trait("Tier", "Full")]
public sealed class PilotTests(TestPrograms programs, SlurmFixture slurm, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IClassFixture<SlurmFixture>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Pilots_start_for_work_and_their_outputs_outlive_them()
    {
        SlurmCluster cluster = slurm.Cluster;
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("login", Login(cluster, "pilots.max=2", "pilots.idle=00:00:03"));
        Assert.Empty(await cluster.JobsAsync());

        string id = await swarm.DispatchAsync(
            "login", "grows",
            "--bash", "make", $"{swarm.RecordExecution}; echo made > made.txt", "--writes", "made.txt",
            "--bash", "use", $"{swarm.RecordExecution}; cat made.txt made.txt > used.txt", "--reads", "make",
            "--writes", "used.txt");
        CampaignJson facts = await swarm.WaitForEndAsync(id, "login");
        Assert.True(facts.State == "Completed", $"{facts.State}: {facts.RootCause}");
        Assert.StartsWith("login-p", facts.AgentOf("make"), StringComparison.Ordinal);

        await cluster.HoldsAsync(async () => (await cluster.JobsAsync()).Length == 0, "the idle pilots left");
        await swarm.WaitForCommonViewAsync("login");
        (await swarm.RunAsync("data", "get", $"{id}/use", swarm.Home.File("used.txt"))).AssertSuccess();
        Assert.Equal("made\nmade\n", File.ReadAllText(swarm.Home.File("used.txt")));
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch", "/etc/profile.d/modules.sh")]
    public async Task A_pilot_has_the_modules_and_secrets_of_its_agent()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string modules = Directory.CreateDirectory(swarm.Home.File("modules")).FullName;
        await File.WriteAllTextAsync($"{modules}/beam", "#%Module\nsetenv BEAM 7\n");
        string secret = swarm.Home.File("fruit", "pear");
        File.SetUnixFileMode(secret, UnixFileMode.UserRead);
        await swarm.AddAsync("login", Login(
            slurm.Cluster, "pilots.max=1", "pilots.idle=00:00:03", $"execution.modules.paths.0={modules}",
            "execution.secrets.0.name=fruit", $"execution.secrets.0.file={secret}", "execution.secrets.0.owners.0=*"));

        string id = await swarm.DispatchAsync(
            "login", "environment", "--bash", "make", "[ $BEAM$FRUIT = 7pear ]",
            "--with", "module=beam", "--with", "environment.secrets=FRUIT=fruit");

        CampaignJson facts = await swarm.WaitForEndAsync(id, "login");
        Assert.True(facts.State == "Completed", $"{facts.State}: {facts.RootCause}");
        Assert.StartsWith("login-p", facts.AgentOf("make"), StringComparison.Ordinal);
        await slurm.Cluster.HoldsAsync(async () => (await slurm.Cluster.JobsAsync()).Length == 0, "the pilot left");
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_restarted_agent_recovers_its_pilots_and_a_stopped_one_cancels_them()
    {
        SlurmCluster cluster = slurm.Cluster;
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestAgent agent = await swarm.AddAsync("login", Login(cluster, "pilots.min=1", "pilots.max=1"));
        await Until.HoldsAsync(async () => await PilotsAsync() is [{ State: "working" }], s_limit, "it works");
        string job = Assert.Single(await PilotsAsync()).Job;

        await agent.KillAsync();
        await agent.StartAsync();
        await Until.HoldsAsync(async () => await PilotsAsync() is [{ State: "working" }], s_limit, "it is known again");
        Assert.Equal(job, Assert.Single(await PilotsAsync()).Job);
        Assert.Equal([job], await cluster.JobsAsync());

        (await swarm.RunAsync("agent", "stop", "login", "--with-broker")).AssertSuccess();
        await cluster.HoldsAsync(async () => (await cluster.JobsAsync()).Length == 0, "no job is left");

        async Task<(string Job, string State)[]> PilotsAsync() =>
        [
            .. (await swarm.JsonAsync("agent", "status", "login")).GetProperty("pilots").EnumerateArray()
                .Select(pilot => (Text(pilot, "job"), Text(pilot, "state"))),
        ];
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Work_on_a_killed_or_expired_pilot_is_rerun_on_another()
    {
        SlurmCluster cluster = slurm.Cluster;
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("login", Login(cluster, "pilots.max=2", "pilots.idle=00:00:10"));
        string line = $"{swarm.RecordExecution}; [ $SWARM_ATTEMPT != 1 ] || exec sleep 300; echo $SWARM_AGENT > out";
        string id = await swarm.DispatchAsync(
            "login", "lost", "--bash", "a", line, "--writes", "out", "--bash", "b", line, "--writes", "out");
        await Until.HoldsAsync(() => swarm.Executions().Count == 2, s_limit, "both run");

        // Slurm accepts no end time in the past, and checks for expired jobs twice a minute.
        string[] jobs = await cluster.JobsAsync();
        await cluster.RunAsync("scontrol", "update", $"jobid={jobs[0]}", "endtime=now+10");
        await cluster.RunAsync("scancel", jobs[1]);
        await Until.HoldsAsync(() => swarm.Executions().Count == 4, s_limit, "both run again");
        CampaignJson facts = await swarm.WaitForEndAsync(id, "login");

        Assert.True(facts.State == "Completed", $"{facts.State}: {facts.RootCause}");
        Assert.All(facts.Activities, activity => Assert.Equal(2, facts.AttemptsOf(activity)));
        await Until.HoldsAsync(async () => (await cluster.JobsAsync()).Length == 0, s_limit, "no job is left");
        await swarm.WaitForCommonViewAsync("login");
        Assert.Equal(4, swarm.Executions().Count);
    }

    private static string Text(JsonElement pilot, string key) => pilot.GetProperty(key).GetString()!;

    // The login agent runs nothing itself, so all work runs on pilots.
    private static AgentLaunchOptions Login(SlurmCluster cluster, params string[] settings) => new(
        [],
        [new("SLURM_CONF", cluster.Configuration)],
        [
            .. new[] { "plugins.0=slurm", "plugins.1=transfer", "pilots.by=slurm", "pilots.memoryMib=200" }
                .Concat(settings).SelectMany(setting => new[] { "--set", setting }),
        ]);
}
