using Swarm.EndToEndTests.Support;
using Xunit;
using Xunit.Abstractions;

namespace Swarm.EndToEndTests;

/// <summary>Work at all three places goes on through every kind of outage of its agent.</summary>
[Trait("Tier", "Full")]
public sealed class LongWorkTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly string[] s_agents = ["a-1", "a-2", "b"];
    private static readonly string[] s_activities = ["job", "local", "remote"];

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Each_program_starts_once_through_a_partition_a_freeze_a_crash_and_a_rolling_restart()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string[] flags =
        [
            "--set", $"lab.latencies={swarm.Home.File("sites.csv", "site,a,b\na,0,1\nb,1,0\n")}",
            "--set", $"lab.losses={swarm.Home.File("losses", "")}", "--set", "cores=2", "--set", "plugins=shell,slurm",
        ];
        foreach (string name in s_agents)
        {
            await swarm.AddAsync(name, new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], flags));
        }

        string script = "echo $SWARM_ACTIVITY at${SWARM_WORKER:+-worker}${SLURM_JOB_ID:+-slurm} - >> "
            + $"{swarm.ExecutionLog}; echo before; "
            + $"until [ -e {swarm.Home.File("gate")} ]; do sleep 0.5; done; echo after | tee out";
        async Task<string> StartAsync(string name, params string[] options)
        {
            string id = await swarm.DispatchAsync(
                "a-1", [name, "--bash", name, script, "--writes", "out", "--on", "b", .. options]);
            await swarm.WaitForRunsAsync(name, 1);
            return id;
        }

        await swarm.WaitForCommonViewAsync(s_agents);
        List<string> ids = [await StartAsync("job", "--by", "slurm"), await StartAsync("local")];
        (await swarm.RunAsync("worker", "token", "--to", "token", "--agent", "b")).AssertSuccess();
        await using ChildProgram worker =
            swarm.Home.Start(["worker", "start", "--token-file", "token", "--scratch", "scratch", "--cores", "2"]);
        ids.Add(await StartAsync("remote", "--cores", "2"));

        await DisturbAsync(swarm, swarm["b"]);
        swarm.Open("gate");

        foreach ((string id, string name) in ids.Zip(s_activities))
        {
            CampaignJson facts = await swarm.WaitForEndAsync(id, "a-1");
            Assert.Equal((name, "Completed", 1L), (name, facts.State, facts.AttemptsOf(name)));
            Assert.Equal("before\nafter", (await swarm.RunAsync("activity", "logs", $"{id}/{name}")).Output);
        }

        Assert.Equal(["job at-slurm -", "local at -", "remote at-worker -"], swarm.Executions());
    }

    private static async Task DisturbAsync(TestSwarm swarm, TestAgent holder)
    {
        async Task OutageAsync(Action begin, Action end)
        {
            begin();
            await swarm.WaitForCommonViewAsync("a-1", "a-2");
            end();
            await swarm.WaitForCommonViewAsync(s_agents);
        }

        await OutageAsync(() => swarm.Home.File("losses", "a b cut\nb a cut\n"), () => swarm.Home.File("losses", ""));
        await OutageAsync(() => Signals.Stop(holder.ProcessId), () => Signals.Continue(holder.ProcessId));
        await OutageAsync(() => Signals.Kill(holder.ProcessId), () => holder.Launch());
        foreach (string name in s_agents)
        {
            await using ChildProgram restart = swarm.Home.Start(["agent", "restart", name]);
            (await restart.WaitAsync(TimeSpan.FromMinutes(2))).AssertSuccess();
        }
    }
}
