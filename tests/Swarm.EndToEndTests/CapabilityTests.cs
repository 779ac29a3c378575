using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent with ambient capabilities, as for port 443. Here a user namespace gives them.</summary>
[Trait("Tier", "Full")]
public sealed class CapabilityTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string None = "CapAmb:\t0000000000000000";

    [RequiresTool("nats-server", "bwrap", "unshare", AsOrdinaryUser = true)]
    public async Task Programs_and_sandboxes_start_without_them_and_the_agent_keeps_them_for_a_restart()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestAgent agent = await swarm.AddAsync(
            "a", new AgentLaunchOptions(["unshare", "--map-current-user", "--keep-caps"], [], []));
        swarm.Home.File("c.cs", """
            var c = new Swarm.Sdk.Campaign("c");
            c.Step("plain").Bash("grep -x 'CapPrm:.0*' /proc/self/status");
            c.Step("sandboxed").Bash("true").With("sandbox", "yes");
            await c.DispatchAsync();
            """);

        (await swarm.RunAsync("campaign", "run", "c.cs")).AssertSuccess();
        (await swarm.RunAsync("agent", "restart", "a")).AssertSuccess();

        Assert.DoesNotContain(None, File.ReadAllLines($"/proc/{agent.ProcessId}/status"));
    }
}
