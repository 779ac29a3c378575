using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Stores, backups and replicas of earlier nats-server releases meet the supported one.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class BrokerUpgradeTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Debians = "/usr/sbin/nats-server";
    private const string Earlier = RequiresToolAttribute.EarlierNats;
    private const string Supported = RequiresToolAttribute.ReplicatingNats;

    private static readonly string[] s_replicas = ["a", "b", "c"];

    [RequiresTool(Debians, Supported)]
    public Task The_store_and_a_backup_of_Debians_server_open() => UpgradeSingleBrokerAsync(Debians);

    [RequiresTool(Earlier, Supported)]
    public Task The_store_and_a_backup_of_2_10_open() => UpgradeSingleBrokerAsync(Earlier);

    [RequiresTool(Earlier, Supported)]
    public async Task Replicas_upgrade_one_at_a_time_under_work_and_then_trim_and_recover()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        foreach (string name in s_replicas)
        {
            await swarm.AddAsync(name, Install(swarm.Home, name, Earlier), "--set", "pool.retention=00:00:00");
        }

        await swarm.AddAsync("d");
        await swarm.WaitForCommonViewAsync("a", "b", "c", "d");
        (await swarm.PoolAsync("a", ["replicate", .. s_replicas])).AssertSuccess();
        string waiting = await swarm.DispatchAsync(
            "d", "long", "--bash", "long", $"{swarm.RecordExecution}; {swarm.WaitFor("go")}", "--on", "a");
        await swarm.WaitForRunsAsync("long", 1);

        List<string> steps = ["long"];
        foreach (string name in s_replicas)
        {
            Task upgrade = UpgradeAsync(swarm, name);
            do
            {
                steps.Add($"step{steps.Count}");
                await CompleteAsync(swarm, "d", steps[^1]);
            }
            while (!upgrade.IsCompleted);

            await upgrade;
            await swarm.WaitForCopiesAsync(name, s_replicas);
        }

        swarm.Open("go");
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(waiting, "d")).State);
        Assert.Equal(steps, swarm.Executions().Select(line => line.Split(' ')[0]));

        long first = (await swarm.PoolAsync("b", "snapshot")).AssertSuccess().Json.GetProperty("sequence").GetInt64();
        (await swarm.PoolAsync("b", "snapshot")).AssertSuccess();
        await Until.HoldsAsync(
            async () => await swarm.PoolAsync("b", "status") is { ExitCode: 0 } status
                && status.Json.GetProperty("firstSequence").GetInt64() >= first,
            Replicas.Timeout,
            "the log is trimmed");
        await swarm.WaitForCopiesAsync("b", s_replicas);
        await Task.WhenAll(swarm.Agents.Select(agent => agent.KillHostAsync()));
        (await swarm.Home.RunAsync("pool", "recover", "--name", "b", "--force")).AssertSuccess();
        await swarm["b"].StartAsync();
        Assert.Equal(steps.Count, (await swarm.JsonAsync("campaign", "list", "--agent", "b")).GetArrayLength());
    }

    [RequiresTool(Earlier, Supported)]
    public async Task A_standby_calls_a_backup_verified_only_when_its_own_server_restores_it()
    {
        await using TestHome first = new(), spare = new();
        string[] local = ["--port", "0", "--set", "listen=127.0.0.1"];
        (await first.RunAsync(["init", "--name", "first", .. local])).AssertSuccess();
        string invitation = (await first.RunAsync("invite", "spare", "--trusted")).AssertSuccess().Output;

        CommandResult joined =
            await spare.RunWithInputAsync(invitation, ["join", .. local, .. Install(spare, "spare", Earlier).Flags]);

        Assert.DoesNotContain("verified", joined.AssertSuccess().Error, StringComparison.Ordinal);
        CommandResult status = await WaitForStatusAsync(first, "cannot restore the backup");
        Assert.NotEqual(0, status.ExitCode);
        Assert.DoesNotContain("verified", status.Output, StringComparison.Ordinal);

        Install(spare, "spare", Supported);
        (await spare.RunAsync("agent", "restart")).AssertSuccess();
        await WaitForStatusAsync(first, "spare keeps a verified backup");
        await Processes.EndAsync(first.Folder);
        (await spare.RunAsync("pool", "recover", "--force")).AssertSuccess();
    }

    private static async Task<CommandResult> WaitForStatusAsync(TestHome home, string text)
    {
        CommandResult? status = null;
        await Until.HoldsAsync(
            async () => (status = await home.RunAsync("status")).Output.Contains(text, StringComparison.Ordinal),
            Replicas.Timeout,
            $"the status says '{text}'");
        return status!;
    }

    // Each host has a link of its own, which stands for its installation.
    private static AgentLaunchOptions Install(TestHome home, string host, string server)
    {
        string link = home.File($"nats-of-{host}");
        File.Delete(link);
        File.CreateSymbolicLink(link, RequiresToolAttribute.Find(server)!);
        return new AgentLaunchOptions([], [], ["--set", $"broker.executable={link}"]);
    }

    private static async Task UpgradeAsync(TestSwarm swarm, string host)
    {
        Install(swarm.Home, host, Supported);
        (await swarm.Home.RunAsync("agent", "restart", host)).AssertSuccess();
        await swarm[host].WaitForLogAsync("nats-server 2.15");
    }

    private static async Task CompleteAsync(TestSwarm swarm, string agent, string name)
    {
        (await swarm.TryDispatchAsync(agent, name, Replicas.Timeout, [name, "--bash", name, swarm.RecordExecution]))
            .AssertSuccess();
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(name, agent)).State);
    }

    private async Task UpgradeSingleBrokerAsync(string server)
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestAgent agent = await swarm.AddAsync("a", Install(swarm.Home, "a", server), "--accept-data-loss");
        await CompleteAsync(swarm, "a", "before");
        string before = (await swarm.JsonAsync("campaign", "show", "before")).GetRawText();
        (await swarm.PoolAsync("a", "backup", "log.tar")).AssertSuccess();
        int earlierBroker = agent.BrokerProcessId;

        await UpgradeAsync(swarm, "a");

        Assert.NotEqual(earlierBroker, agent.BrokerProcessId);
        Assert.Equal(before, (await swarm.JsonAsync("campaign", "show", "before")).GetRawText());
        await CompleteAsync(swarm, "a", "after");
        (await swarm.PoolAsync("a", "restore", "log.tar", "--force")).AssertSuccess();
        await agent.WaitForExitAsync(Replicas.Timeout);
        await agent.StartAsync("--accept-data-loss");
        Assert.Equal(before, (await swarm.JsonAsync("campaign", "show", "before")).GetRawText());
        Assert.Equal(1, (await swarm.JsonAsync("campaign", "list")).GetArrayLength());
    }
}
