using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>An agent of another swarm answers at an address that was given for a member.</summary>
[Trait("Tier", "Full")]
public sealed class TakenAddressTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const int Unreachable = 3;
    private const int HostConfiguration = 78;

    [RequiresTool("nats-server")]
    public async Task Starting_agents_wait_for_the_member_that_is_down()
    {
        await using TestSwarm other = await TestSwarm.StartAsync(programs, output, "other");
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string[] port = ["--set", $"port={LoopbackPort.Reserve()}"];
        TestAgent a = await swarm.AddAsync("a", port);
        TestAgent b = await swarm.AddAsync("b");
        (await swarm.RunAsync("agent", "stop", "b")).AssertSuccess();
        await b.WaitForExitAsync(TestHome.CommandTimeout);
        await a.KillAsync();

        // One has a certificate already, and the other enrols with the secret.
        string[] seeds = [.. swarm.JoinFlags, "--join", other.Founder.Endpoint];
        await using TestAgent c = new(swarm.Home, "c");
        c.Launch(seeds);
        b.Launch(seeds);
        await b.WaitForLogAsync("no member answers");
        await a.StartAsync(port);

        await Task.WhenAll(b.ReadyAsync(), c.ReadyAsync());
    }

    [RequiresTool("nats-server")]
    public async Task A_joiner_reports_the_host_of_the_broker_as_down()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output), other = TestSwarm.Empty(programs, output);
        string[] port = ["--set", $"port={LoopbackPort.Reserve()}"];
        TestAgent a = await swarm.AddAsync("a", port);
        TestAgent b = await swarm.AddAsync("b");
        await swarm.WaitForCommonViewAsync("a", "b");
        await a.KillAsync();
        await other.AddAsync("other", port);

        await using TestAgent c = new(swarm.Home, "c");
        c.Launch("--join", b.Endpoint, "--secret-file", swarm.SecretFile);

        // On a busy host it tries for up to ten times its usual 15 s.
        (await c.WaitForExitAsync(TimeSpan.FromMinutes(4))).AssertRefused(Unreachable, "agent a runs the broker");
    }

    [RequiresTool("nats-server")]
    public async Task An_agent_whose_only_seed_is_itself_is_told_so()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string[] port = ["--set", $"port={LoopbackPort.Reserve()}"];
        TestAgent a = await swarm.AddAsync("a", port);
        await a.KillAsync();

        a.Launch([.. port, "--join", a.Endpoint]);

        (await a.WaitForExitAsync(TestHome.CommandTimeout)).AssertRefused(HostConfiguration, "is this agent's own");
    }

    [RequiresTool("nats-server")]
    public async Task A_site_is_linked_at_its_next_address()
    {
        await using TestSwarm lab = TestSwarm.Empty(programs, output), hpc = TestSwarm.Empty(programs, output);
        await Task.WhenAll(lab.FoundSiteAsync("scope"), hpc.FoundSiteAsync("node"));
        string token = (await hpc.RunAsync("site", "invite", "lab", "--as", "hpc")).AssertSuccess().Output;
        CommandResult refused = await lab.Home.RunWithInputAsync(
            token, "site", "link", "-", "--agent", "scope", "--address", lab.Founder.Endpoint);
        refused.AssertRefused(HostConfiguration, "has no such invitation", "--address");

        (await lab.Home.RunWithInputAsync(
            token, "site", "link", "-", "--agent", "scope",
            "--address", lab.Founder.Endpoint, "--address", hpc.Founder.Endpoint)).AssertSuccess();

        await lab.WaitForLinksAsync("connected");
    }
}
