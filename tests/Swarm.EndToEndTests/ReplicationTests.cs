using System.Diagnostics;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A log that is replicated on three agents, with real servers. The fault suite has more cases.</summary>
[Trait("Run", "CI")]
public sealed class ReplicationTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const int Usage = 2;

    private static readonly string[] s_replicas = ["a", "b", "c"];

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    public async Task The_swarm_survives_the_loss_of_each_host_in_turn()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddCandidatesAsync(s_replicas);
        List<string> campaigns = [await CompleteAsync(swarm, "a", "before")];
        string before = (await swarm.JsonAsync("campaign", "show", campaigns[0])).GetRawText();
        Assert.Equal(1, (await swarm.JsonAsync("agent", "status", "b")).GetProperty("logCopies").GetInt32());
        Assert.Contains("one copy", (await swarm.PoolAsync("b", "status")).Output, StringComparison.Ordinal);

        JsonElement replicated = (await swarm.PoolAsync("b", ["replicate", .. s_replicas])).AssertSuccess().Json;

        Assert.Equal("replicated", replicated.GetProperty("kind").GetString());
        Assert.True(File.Exists(Path.Combine(swarm.Founder.StateFolder, "broker", "before-replication.tar")));
        foreach (string lost in s_replicas)
        {
            string survivor = s_replicas.First(name => name != lost);
            await swarm.WaitForCopiesAsync(survivor, s_replicas);
            await swarm[lost].KillHostAsync();
            campaigns.Add(await CompleteAsync(swarm, survivor, $"without-{lost}"));
            await swarm[lost].StartAsync();
        }

        // Every agent has now replayed the cluster's log, with the sequences and timestamps of the single broker's.
        foreach (string name in s_replicas)
        {
            Assert.Equal("Completed", (await swarm.WaitForEndAsync(campaigns[^1], name)).State);
            Assert.Equal(
                before, (await swarm.JsonAsync("campaign", "show", campaigns[0], "--agent", name)).GetRawText());
        }

        Assert.Equal(3, (await swarm.JsonAsync("agent", "status", "b")).GetProperty("logCopies").GetInt32());
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    [Trait("Tier", "Full")]
    public async Task Without_the_founder_and_the_CA_agents_enrol_renew_and_replace_it()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        (await swarm.Home.RunAsync("ca", "init")).AssertSuccess();
        foreach (string name in s_replicas)
        {
            await EnrolAsync(swarm, name, name == "a" ? ["--issuer"] : []);
            await swarm.AddWithFlagsAsync(name, [.. Replicas.Launch.Flags]);
        }

        await swarm.WaitForCommonViewAsync(s_replicas);
        (await swarm.PoolAsync("a", ["replicate", .. s_replicas])).AssertSuccess();
        await swarm["b"].WaitForLogAsync("may enrol and renew agents");
        await swarm["c"].WaitForLogAsync("may enrol and renew agents");
        await ReplicateRenewsTheGrantsOfCaDelegateAsync(swarm);
        string authority = swarm.Home.File("data/swarm/ca");
        string key = File.ReadAllLines(Path.Combine(authority, "authority.key"))[1];
        await EnrolAsync(swarm, "d", "--good-for", "120s", "--by", "a");

        await swarm.Founder.KillHostAsync();
        Directory.Move(authority, authority + ".away");
        await Until.HoldsAsync(
            async () => (await swarm.GetMembersAsync("c")).SetEquals(["b", "c"]), Replicas.Timeout, "a is removed");
        TestAgent joiner = await swarm.AddWithFlagsAsync("d", ["--join", swarm["c"].Endpoint]);
        await EnrolAsync(swarm, "e", "--by", "b");
        await swarm.AddWithFlagsAsync("e", [.. Replicas.Launch.Flags]);

        await swarm.WaitForViewAsync("e", "b", "c", "d", "e");
        await CompleteAsync(swarm, "e", "without-founder");
        (await swarm.PoolAsync("c", "replace", "a", "e")).AssertSuccess();
        await swarm.WaitForCopiesAsync("d", "b", "c", "e");
        await Until.HoldsAsync(
            () => joiner.Log.Any(line => line.Contains("the certificate was renewed by", StringComparison.Ordinal)),
            Replicas.Timeout,
            "a replica renews the certificate that the founder issued");
        Assert.DoesNotContain(
            Directory.EnumerateFiles(swarm.Home.File("state"), "*.key", SearchOption.AllDirectories),
            file => File.ReadAllText(file).Contains(key, StringComparison.Ordinal));
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    [Trait("Tier", "Full")]
    public async Task A_backup_of_the_single_broker_is_restored_on_it_and_on_the_cluster()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddCandidatesAsync("a");
        string kept = await CompleteAsync(swarm, "a", "kept");
        string backup = swarm.Home.File("log.tar");
        (await swarm.PoolAsync("a", "backup", backup)).AssertSuccess();
        await CompleteAsync(swarm, "a", "discarded");
        File.WriteAllBytes(backup + ".cut", File.ReadAllBytes(backup)[..2000]);

        (await swarm.PoolAsync("a", "restore", backup + ".cut", "--force")).AssertRefused(Usage, "not a usable backup");
        (await swarm.PoolAsync("a", "restore", backup)).AssertRefused(Usage, "is valid", "--force");
        Assert.Equal(2, (await swarm.JsonAsync("campaign", "list")).GetArrayLength());
        await RestoreAsync("a");

        await swarm.AddCandidatesAsync("b", "c");
        (await swarm.PoolAsync("a", ["replicate", .. s_replicas])).AssertSuccess();
        await CompleteAsync(swarm, "b", "discarded");
        await RestoreAsync("c");
        await swarm.WaitForCopiesAsync("b", s_replicas);
        await CompleteAsync(swarm, "b", "afterwards");

        async Task RestoreAsync(string through)
        {
            Task restarted = Task.WhenAll(swarm.Agents.Select(RestartAsync));
            (await swarm.PoolAsync(through, "restore", backup, "--force")).AssertSuccess();
            await restarted;
            JsonElement campaign = Assert.Single((await swarm.JsonAsync("campaign", "list")).EnumerateArray());
            Assert.Equal(kept, campaign.GetProperty("id").GetString());
        }

        // As systemd does: at once, so also while the log is still missing, and never after 78.
        static async Task RestartAsync(TestAgent agent)
        {
            Assert.Equal(Sdk.ExitCode.Unreachable, (await agent.WaitForExitAsync(Replicas.Timeout)).ExitCode);
            await agent.StartAsync();
        }
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    [Trait("Tier", "Full")]
    public async Task Invalid_requests_and_an_old_server_are_refused_and_the_swarm_goes_on()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string old = swarm.Home.File("old-nats", "#!/bin/sh\necho 'nats-server: v2.10.22'\n");
        File.SetUnixFileMode(old, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        await swarm.AddCandidatesAsync("a", "b");
        await swarm.AddAsync("c", "--set", $"broker.replicaExecutable={old}");
        await swarm.WaitForCommonViewAsync(s_replicas);

        (await swarm.PoolAsync("a", "replicate", "a", "b")).AssertRefused(Usage, "three or five");
        (await swarm.PoolAsync("a", "replicate", "a", "b", "x")).AssertRefused(Usage, "'x' is not a running member");
        (await swarm.PoolAsync("a", "replace", "a", "b")).AssertRefused(Usage, "swarm pool replicate");
        (await swarm.PoolAsync("b", "backup", "log.tar")).AssertRefused(Usage, "no copy of the log");
        CommandResult refused = await swarm.PoolAsync("a", ["replicate", .. s_replicas]);

        Assert.NotEqual(0, refused.ExitCode);
        Assert.Contains("c: replication needs nats-server 2.10.23", refused.Error, StringComparison.Ordinal);
        Assert.Equal("single", (await swarm.PoolAsync("c", "status")).Json.GetProperty("kind").GetString());
        await CompleteAsync(swarm, "c", "afterwards");
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    [Trait("Tier", "Full")]
    public async Task The_archive_and_a_trimmed_log_survive_the_founder_and_a_restore()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        foreach (string name in s_replicas)
        {
            await swarm.AddAsync(name, Replicas.Launch, "--set", "pool.retention=00:00:00");
        }

        await swarm.WaitForCommonViewAsync(s_replicas);
        string early = await CompleteAsync(swarm, "a", "early");
        (await swarm.PoolAsync("a", "snapshot")).AssertSuccess();
        (await swarm.PoolAsync("a", ["replicate", .. s_replicas])).AssertSuccess();
        long first = (await swarm.PoolAsync("b", "snapshot")).AssertSuccess().Json.GetProperty("sequence").GetInt64();
        (await swarm.PoolAsync("b", "snapshot")).AssertSuccess();
        await Until.HoldsAsync(
            async () => await swarm.PoolAsync("b", "status") is { ExitCode: 0 } status
                && status.Json.GetProperty("firstSequence").GetInt64() == first,
            Replicas.Timeout,
            "the log is trimmed");
        string backup = swarm.Home.File("log.tar");
        (await swarm.PoolAsync("b", "backup", backup)).AssertSuccess();

        await swarm.Founder.KillHostAsync();
        await CompleteAsync(swarm, "b", "discarded");
        TestAgent joiner =
            await swarm.AddWithFlagsAsync("d", ["--join", swarm["c"].Endpoint, "--secret-file", swarm.SecretFile]);
        await joiner.WaitForLogAsync("starting from the snapshot");
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(early, "d")).State);
        await swarm.Founder.StartAsync();
        await swarm.WaitForCopiesAsync("a", s_replicas);

        (await swarm.PoolAsync("c", "restore", backup, "--force")).AssertSuccess();
        await Task.WhenAll(swarm.Agents.Select(agent => agent.WaitForExitAsync(Replicas.Timeout)));
        await Task.WhenAll(s_replicas.Select(name => swarm[name].StartAsync()));
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(early, "a")).State);
        Assert.Single((await swarm.JsonAsync("campaign", "list")).EnumerateArray());
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats, "prlimit")]
    [Trait("Tier", "Full")]
    public async Task A_replica_takes_part_again_after_a_write_has_failed()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddCandidatesAsync(s_replicas);
        (await swarm.PoolAsync("a", ["replicate", .. s_replicas])).AssertSuccess();
        await swarm.WaitForCopiesAsync("a", s_replicas);
        string replica = Path.Combine(swarm["c"].StateFolder, "replica-");
        int failing = Assert.Single(Processes.Naming(replica));

        // The limit on the size of files stands in for a full disk, and ends with the process.
        using Process limit = Process.Start("prlimit", [$"--pid={failing}", "--fsize=1"]);
        await limit.WaitForExitAsync();
        await CompleteAsync(swarm, "a", "first");

        await Until.HoldsAsync(
            () => Processes.Naming(replica).Any(pid => pid != failing), Replicas.Timeout, "it has been restarted");
        await swarm.WaitForCopiesAsync("a", s_replicas);
        await swarm["b"].KillHostAsync();
        await CompleteAsync(swarm, "a", "second");
    }

    private static async Task ReplicateRenewsTheGrantsOfCaDelegateAsync(TestSwarm swarm)
    {
        (await swarm.Home.RunAsync("ca", "delegate", "a", "--good-for", "40d")).AssertSuccess();
        (await swarm.Home.RunAsync("ca", "delegate", "b", "--good-for", "40d")).AssertSuccess();

        (await swarm.PoolAsync("a", ["replicate", .. s_replicas, "--good-for", "400d"])).AssertSuccess();

        await Until.HoldsAsync(
            () => DaysLeft("a") == 400 && DaysLeft("b") == 400, Replicas.Timeout, "both are renewed");

        int DaysLeft(string agent)
        {
            using X509Certificate2 grant =
                X509Certificate2.CreateFromPem(File.ReadAllText($"{swarm[agent].StateFolder}/identity/issuer.pem"));
            return (int)Math.Round((grant.NotAfter.ToUniversalTime() - TimeProvider.System.GetUtcNow()).TotalDays);
        }
    }

    private static async Task<string> CompleteAsync(TestSwarm swarm, string agent, string name)
    {
        string id = (await swarm.TryDispatchAsync(agent, null, Replicas.Timeout, [name, "--bash", "one", "true"]))
            .AssertSuccess().Output.Trim();
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, agent)).State);
        return id;
    }

    private static async Task EnrolAsync(TestSwarm swarm, string name, params string[] tokenFlags)
    {
        CommandResult token = await swarm.Home.RunAsync(["ca", "token", "--for", name, "-o", "quiet", .. tokenFlags]);
        (await swarm.Home.RunWithInputAsync(token.AssertSuccess().Output, "ca", "join", "-")).AssertSuccess();
    }
}
