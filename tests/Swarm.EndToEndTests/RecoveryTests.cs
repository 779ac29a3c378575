using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The replicas a and c are lost, the log is recovered from b, and they return.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class RecoveryTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task An_ordinary_member_keeps_an_old_replica_from_starting_its_server()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddCandidatesAsync("a", "b", "c", "d");
        await RecoverAsync(swarm);
        await swarm["b"].StartAsync();
        await swarm["d"].WaitForExitAsync(Replicas.Timeout);
        await swarm["d"].StartAsync();
        await swarm["b"].KillHostAsync();
        string serverLog = Directory.GetDirectories(swarm["a"].StateFolder, "replica-*").Single() + "/broker.log";
        File.Delete(serverLog);

        swarm["a"].Launch();

        await swarm["a"].WaitForLogAsync("recovered from the copy on b, so this agent is no longer a replica");
        await swarm["a"].WaitForExitAsync(Replicas.Timeout);
        Assert.False(File.Exists(serverLog));
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task Old_replicas_stop_at_a_call_from_an_unknown_address_and_only_the_size_limit_stays_on()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a", Replicas.Launch, "--set", "pool.maxBytes=50000000");
        await swarm.AddCandidatesAsync("b", "c");
        await RetentionAsync("--max-age", "1d");
        await RecoverAsync(swarm);
        TestAgent[] old = [swarm["a"], swarm["c"]];
        await Task.WhenAll(old.Select(agent => agent.StartAsync()));
        (await swarm.TryDispatchAsync("a", null, Replicas.Timeout, ["lost", "--bash", "one", "true"])).AssertSuccess();

        File.Delete(Path.Combine(swarm["b"].StateFolder, "port"));
        await swarm["b"].StartAsync();

        string stream = Directory
            .GetDirectories($"{swarm["b"].StateFolder}/broker/js/jetstream", "SWARM_LOG_*", SearchOption.AllDirectories)
            .Single();
        Assert.Contains("\"max_bytes\":50000000", File.ReadAllText($"{stream}/meta.inf"), StringComparison.Ordinal);
        foreach (TestAgent agent in old)
        {
            CommandResult ended = await agent.WaitForExitAsync(Replicas.Timeout);
            Assert.Contains("submit the campaigns that", ended.Error, StringComparison.Ordinal);
            Assert.DoesNotContain("exited unexpectedly", ended.Error, StringComparison.Ordinal);
            await agent.StartAsync();
        }

        await swarm.WaitForCommonViewAsync("a", "b", "c");
        Assert.Equal("single", (await swarm.PoolAsync("a", "status")).Json.GetProperty("kind").GetString());
        Assert.Equal(0, (await swarm.JsonAsync("campaign", "list", "--agent", "a")).GetArrayLength());

        // The survivor never saw the campaign.
        Assert.Contains("has lost 1 campaign", (await swarm.RunAsync("status", "--agent", "b")).Output);
        CommandResult forgotten = (await swarm.PoolAsync("b", "lost", "--forget")).AssertSuccess();
        Assert.Equal("lost", Assert.Single(forgotten.Json.EnumerateArray()).GetProperty("name").GetString());
        Assert.Equal(0, (await swarm.PoolAsync("c", "lost")).AssertSuccess().Json.GetArrayLength());

        Assert.Equal("suspended", await RetentionAsync());
        await RetentionAsync("--max-age", "1d");
        Assert.Equal("on", await RetentionAsync());

        async Task<string?> RetentionAsync(params string[] flags) =>
            (await swarm.JsonAsync(["campaign", "retention", "--agent", "b", .. flags]))
                .GetProperty("retention").GetString();
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task Replicas_that_run_the_old_log_stop_when_they_cannot_call_the_survivor_back()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddCandidatesAsync("a", "b", "c");
        await RecoverAsync(swarm);
        TestAgent[] old = [swarm["a"], swarm["c"]];
        await Task.WhenAll(old.Select(agent => agent.StartAsync()));

        File.Delete(Path.Combine(swarm["b"].StateFolder, "port"));
        await swarm["b"].StartAsync("--set", $"advertise=127.0.0.1:{LoopbackPort.Reserve()}");

        foreach (TestAgent agent in old)
        {
            CommandResult ended = await agent.WaitForExitAsync(Replicas.Timeout);
            Assert.Contains("the log was recovered from the copy on b", ended.Error, StringComparison.Ordinal);
            Assert.Equal(Sdk.ExitCode.Unreachable, ended.ExitCode);
        }
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task A_member_waits_for_the_replicas_and_if_it_outlives_them_says_how_to_join_the_restored_swarm()
    {
        string[] replicas = ["a", "b", "c"];
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddCandidatesAsync("a", "b", "c", "d");
        string backup = swarm.Home.File("log.tar");
        (await swarm.PoolAsync("a", "backup", backup)).AssertSuccess();
        (await swarm.PoolAsync("a", ["replicate", .. replicas])).AssertSuccess();
        await swarm.WaitForCopiesAsync("d", replicas);
        await Task.WhenAll(swarm.Agents.Select(agent => agent.KillHostAsync()));

        swarm["d"].Launch();
        await swarm["d"].WaitForLogAsync("replication: the agent at");
        await Task.WhenAll(replicas.Select(name => swarm[name].StartAsync()));
        await swarm.WaitForViewAsync("a", "a", "b", "c", "d");

        await Task.WhenAll(swarm.Agents.Select(agent => agent.KillHostAsync()));
        string state = swarm["a"].StateFolder;
        Directory.Delete($"{state}/broker", recursive: true);
        Directory.Delete(Directory.GetDirectories(state, "replica-*").Single(), recursive: true);
        File.Delete($"{state}/replicas.json");
        File.Delete($"{state}/seeds");
        await swarm["a"].StartAsync();
        (await swarm.PoolAsync("a", "restore", backup, "--force")).AssertSuccess();
        await swarm["a"].WaitForExitAsync(Replicas.Timeout);
        await swarm["a"].StartAsync();

        swarm["d"].Launch();

        CommandResult ended = await swarm["d"].WaitForExitAsync(Replicas.Timeout);
        Assert.Contains("delete replicas.json", ended.Error, StringComparison.Ordinal);
        File.Delete($"{swarm["d"].StateFolder}/replicas.json");
        await swarm["d"].StartAsync();
        await swarm.WaitForViewAsync("d", "a", "d");
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task A_replica_that_boots_alone_does_not_say_that_the_swarm_is_empty()
    {
        string[] replicas = ["a", "b", "c"];
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddCandidatesAsync(replicas);
        (await swarm.PoolAsync("a", ["replicate", .. replicas])).AssertSuccess();
        string id = await swarm.DispatchAsync("a", "kept", "--bash", "one", "true");
        await swarm.WaitForCopiesAsync("a", replicas);
        await Task.WhenAll(swarm.Agents.Select(agent => agent.KillHostAsync()));

        swarm["a"].Launch();
        await Until.HoldsAsync(
            () => Sdk.AgentLocator.IsListening(swarm.Home.SocketOf("a")), Replicas.Timeout, "a listens");

        string[] commands =
            ["campaign list", $"campaign show {id}", "trigger list", "agent list", "data gc", "agent evict c"];
        Assert.All(
            await Task.WhenAll(commands.Select(line => swarm.RunAsync([.. line.Split(' '), "--agent", "a"]))),
            result => result.AssertRefused(Sdk.ExitCode.Unreachable, "has not read the log yet"));
        (await swarm.PoolAsync("a", "backup", "own.tar")).AssertSuccess();

        // Another swarm stands in for a majority from which the replica is cut off.
        await using TestSwarm other = await TestSwarm.StartAsync(programs, output, "z");
        string both = $"a,{other.Home.SocketOf("z")}";
        CommandResult[] views =
            await Task.WhenAll(swarm.RunAsync("status", "--agent", both), swarm.PoolAsync(both, "status"));
        Assert.All(views, view => view.AssertSuccess());
        await swarm["b"].StartAsync();
        await swarm.WaitForEndAsync(id, "a");

        await swarm["b"].KillHostAsync();
        await Until.HoldsAsync(
            async () => (await swarm.RunAsync("campaign", "show", id)).AssertSuccess().Error.Contains("be outdated"),
            Replicas.Timeout,
            "a says that it is cut off");
        Assert.Contains("may be outdated", (await swarm.RunAsync("campaign", "list")).AssertSuccess().Error);
        (await swarm.RunAsync("campaign", "show", "new")).AssertRefused(Sdk.ExitCode.NotFound, "ask another too");
    }

    private static async Task RecoverAsync(TestSwarm swarm)
    {
        string[] replicas = ["a", "b", "c"];
        (await swarm.PoolAsync("a", ["replicate", .. replicas])).AssertSuccess();
        await Task.WhenAll(swarm.Agents.Select(agent => swarm.WaitForCopiesAsync(agent.Name, replicas)));
        await Until.HoldsAsync(
            () => File.Exists(Path.Combine(swarm["a"].StateFolder, "seeds")), Replicas.Timeout, "a saves the members");
        await Task.WhenAll(replicas.Select(name => swarm[name].KillHostAsync()));

        // As if b had died just after its server received the log.
        File.Delete(Directory.GetDirectories(swarm["b"].StateFolder, "replica-*").Single() + "/open");
        string[] recover = ["pool", "recover", "--name", "b", .. Replicas.Launch.Flags];
        (await swarm.Home.RunAsync(recover)).AssertRefused(2, "only each other", "Switch those hosts off");
        (await swarm.Home.RunAsync([.. recover, "--force"])).AssertSuccess();
    }
}
