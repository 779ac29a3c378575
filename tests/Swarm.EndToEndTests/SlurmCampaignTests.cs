using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent that submits activities to a real Slurm cluster, where a job outlives it.</summary>
public sealed class SlurmCampaignTests(TestPrograms programs, SlurmFixture slurm, ITestOutputHelper output)
    : IClassFixture<TestPrograms>, IClassFixture<SlurmFixture>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_campaign_runs_on_the_cluster_and_its_job_is_not_run_twice_when_the_agent_dies()
    {
        SlurmCluster cluster = slurm.Cluster;
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestAgent agent = await swarm.AddAsync(
            "login", new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], []));
        JsonElement plugin = Assert.Single((await swarm.JsonAsync("plugin", "check", "slurm")).EnumerateArray());
        Assert.Contains("partition main*", plugin.GetProperty("offers").ToString(), StringComparison.Ordinal);

        string id = await swarm.DispatchAsync(
            "login", "cluster",
            "--bash", "make", $"{swarm.RecordExecution}; {swarm.WaitFor("gate")}; echo made > made.txt",
            "--writes", "made.txt", "--by", "slurm", "--with", "nodes=1",
            "--bash", "use", "cat made.txt; echo $SLURM_JOB_NAME", "--reads", "make", "--by", "slurm");
        await swarm.WaitForRunsAsync("make", 1);
        string running = await cluster.RunAsync("squeue", "-h", "-o", "running as job %i of Slurm on %N");
        Assert.Matches(@"^running as job \d+ of Slurm on v[12]$", running);
        await Until.HoldsAsync(async () => await ProgressAsync() == running, s_limit, "it is told");

        await agent.KillAsync();
        await agent.StartAsync();
        await Until.HoldsAsync(async () => await ProgressAsync() == running, s_limit, "the agent found its job");
        swarm.Open("gate");
        CampaignJson facts = await swarm.WaitForEndAsync(id, "login");

        Assert.Equal("Completed", facts.State);
        Assert.Equal(1, facts.AttemptsOf("make"));
        Assert.Single(swarm.Executions());
        Assert.Equal(
            $"made\nswarm-{id}-1-1", (await swarm.RunAsync("activity", "logs", $"{id}/use")).AssertSuccess().Output);
        await cluster.HoldsAsync(async () => (await cluster.JobsAsync()).Length == 0, "no job is left");

        async Task<string?> ProgressAsync() =>
            (await swarm.JsonAsync("activity", "show", $"{id}/make")).GetProperty("progress").GetString();
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task A_canceled_campaign_leaves_no_job()
    {
        SlurmCluster cluster = slurm.Cluster;
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("login", new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], []));
        string id = await swarm.DispatchAsync("login", "c", "--bash", "long", "sleep 300", "--by", "slurm");
        await cluster.HoldsAsync(async () => (await cluster.JobsAsync()).Length == 1, "it is submitted");

        (await swarm.RunAsync("campaign", "cancel", id)).AssertSuccess();
        await cluster.HoldsAsync(async () => (await cluster.JobsAsync()).Length == 0, "no job is left");
    }
}
