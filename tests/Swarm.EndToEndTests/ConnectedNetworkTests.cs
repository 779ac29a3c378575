using System.Text.Json;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Agents in network namespaces, of which only some reach each other.</summary>
[Trait("Tier", "Full")]
[Trait("User", "Root")]
public sealed class ConnectedNetworkTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const int BulkBytes = 8_000_000;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);
    private static readonly string[] s_star = ["hub", "instrument", "login"];

    [RequiresTool("nats-server", "ip", "iptables", AsRoot = true)]
    [Trait("Needs", "Demo")]
    public async Task Hosts_that_only_dial_out_to_a_hub_run_the_microscopy_campaign_and_are_healthy()
    {
        await using NamespaceHosts hosts = await NamespaceHosts.CreateAsync(s_star, seed: 1);
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        RoutedHosts agents = await StartStarAsync(swarm, hosts);
        await CheckoutBuild.InstallMicroscopyAsync(swarm["instrument"]);

        await using ChildProgram run = swarm.Home.Start(
            new AgentLaunchOptions(hosts.Prefix("instrument"), TestPrograms.BuildVariables, []),
            [
                "campaign", "run", $"{SwarmBinary.Repository}/campaigns/microscopy/campaign.cs", "--agent",
                "instrument", "--", "--models", "2", "--train-on", "login", "--publish-to", "hub://published",
            ]);

        (await run.WaitAsync(s_limit)).AssertSuccess();
        string published = $"{swarm.Founder.StateFolder}/data/published";
        Assert.Equal(3, File.ReadAllLines(
            Assert.Single(Directory.GetFiles(published, "scores.csv", SearchOption.AllDirectories))).Length);
        JsonElement status = await swarm.JsonAsync("status", "--agent", "login");
        Assert.Equal(
            "instrument and login can only dial out, to hub", Text(Row(status, "findings", "check", "link"), "what"));
        JsonElement doctor =
            (await agents.RunAsync("login", "agent", "doctor", "--name", "login", "-o", "json")).AssertSuccess().Json;
        Assert.DoesNotContain(doctor.GetProperty("checks").EnumerateArray(), one => Text(one, "verdict") == "problem");
        Assert.Equal("ok", Text(Row(doctor, "checks", "check", "broker's clock"), "verdict"));
        Assert.Contains("traffic goes through hub", Text(Row(doctor, "checks", "check", "link"), "finding"));
    }

    [RequiresTool("nats-server", "ip", "iptables", "tc", AsRoot = true)]
    public async Task A_relayed_transfer_that_fills_a_slow_link_removes_nobody()
    {
        await using NamespaceHosts hosts = await NamespaceHosts.CreateAsync(s_star, seed: 1);
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        RoutedHosts agents = await StartStarAsync(swarm, hosts);
        long epoch = await agents.GetEpochAsync();

        // The forwarder sends more slowly than it receives, for many times the failure detector's timeout.
        await hosts.RunAsync("instrument", "tc qdisc add dev eth0 root tbf rate 6mbit burst 16kb latency 300ms");
        await hosts.RunAsync("hub", "tc qdisc add dev eth0 root tbf rate 4mbit burst 16kb latency 300ms");
        string id = await swarm.DispatchAsync(
            "hub",
            "bulk",
            "--bash", "make", $"{swarm.RecordExecution}; head -c {BulkBytes} /dev/urandom | tee x | cksum > sum",
            "--writes", "x", "--writes", "sum", "--on", "instrument",
            "--bash", "use", $"{swarm.RecordExecution}; cksum < x | cmp - sum", "--reads", "make", "--on", "login");

        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "hub")).State);
        Assert.Equal(["make 1 instrument", "use 1 login"], swarm.Executions());
        Assert.Equal(epoch, await agents.GetEpochAsync());
        JsonElement overlay = await swarm.JsonAsync("overlay", "show", "--svg", "paths.svg");
        Assert.True(Row(overlay, "agents", "agent", "hub").GetProperty("forwardedBytes").GetInt64() > BulkBytes);
        Assert.Contains("login to instrument: via hub", File.ReadAllText(swarm.Home.File("paths.svg")));
    }

    [RequiresTool("nats-server", "ip", "iptables", AsRoot = true)]
    public async Task A_campaign_finishes_on_random_connected_networks_while_links_fail_and_heal()
    {
        await using NamespaceHosts hosts = await NamespaceHosts.CreateAsync(LinkChurn.Names, seed: 1);
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);

        await new LinkChurn(swarm, hosts, new Random(1), output.WriteLine, (_, _) => { }).RunAsync();
    }

    private static async Task<RoutedHosts> StartStarAsync(TestSwarm swarm, NamespaceHosts hosts)
    {
        RoutedHosts agents = new(swarm, hosts);
        foreach (string name in s_star)
        {
            await agents.AddFirewallAsync(name, name == "hub" ? RoutedHosts.Port : null);
            await agents.StartAsync(name, listens: name == "hub");
        }

        await swarm.WaitForCommonViewAsync(s_star);
        return agents;
    }

    private static string? Text(JsonElement row, string key) => row.GetProperty(key).GetString();

    private static JsonElement Row(JsonElement report, string table, string key, string value) =>
        Assert.Single(report.GetProperty(table).EnumerateArray(), row => Text(row, key) == value);
}
