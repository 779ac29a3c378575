using Swarm.Agent.Configuration;
using Swarm.Agent.Workers.Node;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Workers;

/// <summary>An agent starts and stops allocations with an operator's commands.</summary>
public sealed class WorkerGroupTests
{
    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Waiting_work_gets_an_allocation_of_its_shape_which_survives_a_restart_and_ends_when_idle()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync((it, options) => options with
        {
            Workers = options.Workers with
            {
                Groups =
                [
                    Group(it, "gpu") with { Gpus = 1 },
                    Group(it, "broken") with { Start = ["sh", "-c", "echo no quota >&2; exit 1"] },
                    Group(it, "cpu"),
                ],
            },
        });
        CampaignId id = await lender.SubmitAsync([.. Enumerable.Range(0, 4).Select(i => Sh($"a{i}", "echo > x", "x"))]);
        await lender.UntilListedAsync(list => list.Allocations.Any(one => one.Job == "vm-cpu"));
        Protocol.V1.SwarmHealthReply health = await lender.Agent.Client.SwarmHealthAsync(new());
        Assert.Contains(health.Findings, one => one.Check == "worker" && one.What.EndsWith("with 1: no quota"));
        Assert.Equal(1, health.Workers.Single(one => one.Group == "cpu").PendingAllocations);

        await lender.Swarm.CrashAsync("a");
        await lender.Swarm.AddAsync("a");
        WorkerSettings node = new(File.ReadAllLines(lender.PathOf("cpu")).Single()) { Idle = TimeSpan.FromSeconds(3) };
        string[] reasons =
            await Task.WhenAll(lender.Start(node).Ended, lender.Start(node).Ended).WaitAsync(LendingAgent.Limit);

        Assert.Equal("\n", await lender.ResultAsync(id, "a3/x"));
        Assert.Equal(["it was idle", "it was idle"], reasons);
        await lender.UntilListedAsync(list => list.Allocations.Count == 0);
        Assert.Equal([node.TokenFile, "stop vm-cpu"], File.ReadAllLines(lender.PathOf("cpu")));
        Assert.False(File.Exists(lender.PathOf("gpu")) || File.Exists(node.TokenFile));
    }

    [RequiresTool("nats-server")]
    public async Task A_worker_that_is_too_small_is_reported_and_a_stopping_agent_stops_its_machine()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync((it, options) => options with
        {
            Workers = options.Workers with { Groups = [Group(it, "cpu") with { Min = 1, Nodes = 1 }] },
        });
        await lender.UntilListedAsync(list => list.Allocations.Any(one => one.Job == "vm-cpu"));

        lender.Start(new(File.ReadAllLines(lender.PathOf("cpu"))[0]) { Cores = 1 });

        await lender.UntilListedAsync(list => list.Allocations is [{ State: "working" }]);
        Assert.Contains("a worker has only 1 cores", $"{await lender.Agent.Client.SwarmHealthAsync(new())}");
        await lender.Agent.StopAsync();
        Assert.Equal("stop vm-cpu", File.ReadAllLines(lender.PathOf("cpu"))[^1]);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task An_idle_permanent_allocation_is_replaced_for_work_that_it_has_no_time_for()
    {
        await using LendingAgent lender = await LendingAgent.StartAsync((it, options) => options with
        {
            Workers = options.Workers with
            {
                Groups = [Group(it, "cpu") with { Min = 1, Max = 1, Nodes = 1 }],
            },
        });
        string[] Calls() => File.ReadAllLines(lender.PathOf("cpu"));
        await lender.UntilListedAsync(list => list.Allocations.Any(one => one.Job == "vm-cpu"));
        lender.Start(new(Calls()[0]) { Walltime = TimeSpan.FromMinutes(10) });

        CampaignId id = await lender.SubmitAsync(Sh("a", "echo > x", "x") with { TimeLimit = TimeSpan.FromHours(0.5) });

        await LendingAgent.UntilAsync(() => Calls() is [_, "stop vm-cpu", _]);
        lender.Start(new(Calls()[2]));
        Assert.Equal("\n", await lender.ResultAsync(id, "a/x"));
    }

    [Theory]
    [InlineData("SLURM_CPUS_ON_NODE=64 SLURM_MEM_PER_NODE=900 CUDA_VISIBLE_DEVICES=0,1", 64, 900, 2)]
    [InlineData("SLURM_CPUS_ON_NODE=8 SLURM_STEP_TASKS_PER_NODE=2(x3) SLURM_MEM_PER_CPU=10 SLURM_JOB_ID=1", 4, 40, 0)]
    [InlineData("SLURM_CPUS_ON_NODE=8 SLURM_CPUS_PER_TASK=3 SLURM_MEM_PER_NODE=5 CUDA_VISIBLE_DEVICES=", 3, 5, 0)]
    public void A_worker_finds_its_share_of_the_node(string job, int cores, long memoryMib, int gpus)
    {
        Dictionary<string, string> variables = job.Split(' ').ToDictionary(v => v.Split('=')[0], v => v.Split('=')[1]);
        NodeProbe probe = new(variables.GetValueOrDefault, TimeProvider.System);

        Assert.Equal((cores, memoryMib, gpus), (probe.Cores, probe.MemoryMib, probe.Gpus));
    }

    [Theory]
    [InlineData("4:59\n", 299.0)]
    [InlineData("1-02:00:03\n", 93_603.0)]
    [InlineData("UNLIMITED\n", null)]
    public void Slurms_time_left_is_read(string text, double? seconds) =>
        Assert.Equal(seconds, NodeProbe.ParseTimeLeft(text)?.TotalSeconds);

    private static WorkerGroupOptions Group(LendingAgent lender, string name) => new()
    {
        Name = name,
        Cores = 2,
        Nodes = 2,
        Max = 3,
        Start = ["sh", "-c", $"echo $SWARM_TOKEN_FILE >> {lender.PathOf(name)}; echo vm-$SWARM_GROUP"],
        Stop = ["sh", "-c", $"echo stop $SWARM_HANDLE >> {lender.PathOf(name)}"],
    };
}
