using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A real Slurm that refuses the requests for memory and GPUs, because it does not know of them.</summary>
[Trait("Tier", "Full")]
public sealed class WholeNodeSiteTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Agent = """
        plugins: [shell, slurm]
        memoryMib: 16000
        gpus: 1

        """;

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task A_refusal_names_the_setting()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await AddAsync(swarm, Agent);
        string file = swarm.Home.File("c.cs", """
            var campaign = new Swarm.Sdk.Campaign("c");
            campaign.Step("memory").Bash("true").Needs(memory: "8 GiB").By("slurm");
            campaign.Step("gpus").Bash("true").Needs(gpus: 1).By("slurm");
            await campaign.DispatchAsync();
            """);

        await swarm.RunAsync("campaign", "run", file);

        foreach (string need in new[] { "memory", "gpus" })
        {
            Assert.Matches($"job.*{need}.*batchOmits", $"{await swarm.JsonAsync("activity", "show", $"c/{need}")}");
        }
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    public async Task Jobs_and_allocations_run_without_the_omitted_requests()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await AddAsync(swarm, Agent + """
            execution: {batchOmits: [memory, gpus]}
            workers:
              only: true
              groups: [{name: whole, by: slurm, cores: 2, memoryMib: 9000, gpus: 1, walltime: 10m, idle: 5s}]
            """);
        string file = swarm.Home.File("c.cs", """
            var campaign = new Swarm.Sdk.Campaign("c");
            var first =
                campaign.Step("worker").Bash("echo $SWARM_WORKER > x").Needs(memory: "8 GiB", gpus: 1).Writes("x");
            campaign.Step("job").Bash("test $SWARM_MEMORY_MIB = 8192").Needs(memory: "8 GiB", gpus: 1).By("slurm")
                .Reads(first.Output);
            await campaign.DispatchAsync();
            """);

        (await swarm.RunAsync("campaign", "run", file)).AssertSuccess();

        await Until.HoldsAsync(
            async () => (await swarm.JsonAsync("worker", "list")).GetProperty("workers").GetArrayLength() == 0,
            TimeSpan.FromMinutes(1),
            "the worker has left the shared cluster");
    }

    private static async Task AddAsync(TestSwarm swarm, string settings) =>
        await swarm.AddAsync("login", new AgentLaunchOptions(
            [],
            [new("SLURM_CONF", (await SharedSlurm.GetAsync()).Configuration)],
            ["--config", swarm.Home.File("login.yaml", settings)]));
}
