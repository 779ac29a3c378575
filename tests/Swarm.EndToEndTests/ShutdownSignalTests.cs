using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>All children of an agent or worker get SIGTERM, and it has not handled its own yet.</summary>
public sealed class ShutdownSignalTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Script = """
        trap 'exit 0' TERM
        echo half > x
        if [ "$SWARM_ATTEMPT" = 1 ]; then
          for pid in $(cat /proc/$PPID/task/*/children); do
            if grep -qsxz signal-witness "/proc/$pid/cmdline"; then kill "$pid"; fi
          done
          kill $$
        fi
        echo whole > x
        """;

    [RequiresTool("nats-server")]
    public async Task A_program_of_an_agent_that_then_exits_with_0_runs_again()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        await swarm.AddAsync("a");

        Assert.Equal("whole\n", await RunAsync(swarm));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_program_of_a_worker_that_then_exits_with_0_runs_again()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        await swarm.AddAsync("a", new AgentLaunchOptions(["env", "SWARM_WORKERS__ONLY=true"], [], []));
        (await swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        await using ChildProgram worker =
            swarm.Home.Start(["worker", "start", "--token-file", "token", "--scratch", "scratch"]);

        Assert.Equal("whole\n", await RunAsync(swarm));
    }

    private static async Task<string> RunAsync(TestSwarm swarm)
    {
        string script = swarm.Home.File("script.sh", Script);
        string id = await swarm.DispatchAsync("a", "c", "--bash", "a", $"exec sh {script}", "--writes", "x");
        await swarm.WaitForEndAsync(id, "a");
        (await swarm.RunAsync("data", "get", $"{id}/a/x", "x")).AssertSuccess();
        return File.ReadAllText(swarm.Home.File("x"));
    }
}
