using Swarm.EndToEndTests.Support;
using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>Somebody cancels a job at a real Slurm.</summary>
[Trait("Tier", "Full")]
public sealed class CanceledJobTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch", AsOrdinaryUser = true)]
    public async Task A_resume_continues_from_what_its_handler_has_saved()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a", new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], []));
        string line = "[ -e state ] && exit; trap 'echo saved > state; exit 85' TERM; "
            + $"echo $SLURM_JOB_ID >> {swarm.ExecutionLog}; while :; do sleep 1 & wait; done";
        string program = $"""
            var c = new Swarm.Sdk.Campaign("long");
            c.Step("job").Run("sh", "-c", "{line}").By("slurm").Checkpoint("state");
            await c.DispatchAsync();
            """;
        Task<CommandResult> run = RunAsync(swarm.Home, program);
        await Until.HoldsAsync(() => swarm.Executions().Count > 0 || run.IsCompleted, Limit, "the job runs");

        await cluster.RunAsync("scancel", swarm.Executions()[0]);

        Assert.NotEqual(ExitCode.Done, (await run).ExitCode);
        (await RunAsync(swarm.Home, program, "--resume")).AssertSuccess();
        Assert.Single(swarm.Executions());
    }
}
