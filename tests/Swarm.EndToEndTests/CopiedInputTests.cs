using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent with <c>fabric.copyInputs</c>.</summary>
public sealed class CopiedInputTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server", AsOrdinaryUser = true)]
    public async Task A_large_input_has_no_other_link()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        await swarm.AddAsync("a", new AgentLaunchOptions(["env", "SWARM_FABRIC__COPYINPUTS=true"], [], []));
        string links = swarm.Home.File("links");

        string id = await swarm.DispatchAsync(
            "a", "c",
            "--bash", "make", "truncate -s 65M f", "--writes", "f",
            "--bash", "read", $"stat -c %h f > {links}", "--reads", "make");

        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "a")).StateOf("read"));
        Assert.Equal("1\n", File.ReadAllText(links));
    }
}
