using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Swarms in which everything listens on <c>::1</c> only.</summary>
[Trait("Tier", "Full")]
public sealed class IPv6Tests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static AgentLaunchOptions Launch => new([], [], [.. Replicas.Launch.Flags, "--set", "listen=::1"]);

    [RequiresTool("nats-server", RequiresToolAttribute.ReplicatingNats)]
    public async Task Agents_enrol_through_a_member_and_replicate_the_log()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.FoundSiteAsync("a", Launch);
        (await JoinAsync(swarm, "b")).AssertSuccess();
        TestAgent b = await swarm.AddAsync("b", Launch);
        await swarm.WaitForCommonViewAsync("a", "b");

        (await JoinAsync(swarm, "c", "--address", "::1:7411")).AssertRefused(2, "[fd00::1]:7411");
        (await JoinAsync(swarm, "c", "--address", b.Endpoint)).AssertSuccess();
        Assert.Equal([b.Endpoint], File.ReadAllLines(Path.Combine(swarm.Home.StateOf("c"), "seeds")));
        await swarm.AddWithFlagsAsync("c", [.. Launch.Flags]);
        await swarm.WaitForCommonViewAsync("a", "b", "c");
        (await swarm.PoolAsync("a", "replicate", "a", "b", "c")).AssertSuccess();
        string id = await swarm.DispatchAsync(
            b.Endpoint,
            "six",
            "--bash", "make", "seq 9 > x", "--writes", "x", "--on", "c",
            "--bash", "use", "seq 9 | cmp - x", "--reads", "make", "--on", "b");

        Assert.StartsWith("[::1]:", b.Endpoint, StringComparison.Ordinal);
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "b")).State);
    }

    [RequiresTool("nats-server", "sshd", "rsync", RequiresToolAttribute.ReplicatingNats)]
    public async Task A_worker_a_linked_site_a_mover_and_the_metrics_work()
    {
        await using TestSwarm lab = TestSwarm.Empty(programs, output);
        await using TestSwarm centre = TestSwarm.Empty(programs, output);
        await using SshServer archive = await SshServer.StartAsync(lab.Home, "::1");
        int metrics = LoopbackPort.Reserve();
        await Task.WhenAll(
            lab.FoundSiteAsync("pc", With([.. archive.Settings, "metrics.listen=::1", $"metrics.port={metrics}"])),
            centre.FoundSiteAsync(
                "hpc", With(["workers.only=true", "workers.groups.0.name=all", "workers.groups.0.keptData=true"])));
        (await centre.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        await using ChildProgram worker =
            centre.Home.Start(["worker", "start", "--token-file", "token", "--copy", "--scratch", centre.Home.Folder]);
        await lab.LinkAsync(centre, "centre");
        File.WriteAllText(Path.Combine(archive.Files, "x"), "six\n");

        string id = await lab.DispatchAsync(
            "pc",
            "six",
            "--bash", "get", "cat x > y", "--reads", $"{archive.Ref}/x", "--writes", "y", "--on", "pc",
            "--bash", "use", "grep six y", "--reads", "get", "--on", "site:centre");

        CampaignJson ended = await lab.WaitForEndAsync(id, "pc");
        Assert.True(ended.State == "Completed", ended.RootCause);
        using HttpClient http = new(new SocketsHttpHandler { UseProxy = false });
        Assert.Contains("swarm_", await http.GetStringAsync(new Uri($"http://[::1]:{metrics}/metrics")));
    }

    private static AgentLaunchOptions With(string[] settings) =>
        Launch with { Flags = [.. Launch.Flags, .. settings.SelectMany(setting => new[] { "--set", setting })] };

    private static async Task<CommandResult> JoinAsync(TestSwarm swarm, string name, params string[] flags)
    {
        string token = (await swarm.Home.RunAsync("ca", "token", "-o", "quiet", "--for", name)).AssertSuccess().Output;
        return await swarm.Home.RunWithInputAsync(token, ["ca", "join", "-", .. flags]);
    }
}
