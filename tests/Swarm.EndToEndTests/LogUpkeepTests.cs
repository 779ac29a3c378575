using System.Text;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A single broker that moves, is backed up on a schedule, or fails to restore.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class LogUpkeepTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task A_member_follows_the_founder_to_another_address_and_port()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestAgent founder = await swarm.AddAsync("a");
        TestAgent member = await swarm.AddAsync("b");
        string[] outdated = swarm.JoinFlags;

        await founder.KillHostAsync();
        File.Delete(Path.Combine(founder.StateFolder, "broker", "port"));
        await founder.StartAsync("--set", "listen=127.0.0.5");

        await Until.HoldsAsync(
            () => File.ReadAllLines(Path.Combine(member.StateFolder, "seeds")).Contains(founder.Endpoint),
            Replicas.Timeout,
            "the member has read the new address in the log");
        await member.KillAsync();
        await member.StartAsync([.. outdated, "--set", "listen=127.0.0.6"]);
        await swarm.WaitForCommonViewAsync("a", "b");
    }

    [RequiresTool("nats-server")]
    public async Task Scheduled_backups_resume_after_a_failure_and_only_the_newest_are_kept()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string folder = swarm.Home.File("backups", "not a folder");
        TestAgent agent = await swarm.AddAsync(
            "a", "--set", "pool.backupEvery=00:00:01", "--set", "pool.backupKeep=2",
            "--set", $"pool.backupFolder={folder}");
        await agent.WaitForLogAsync("set pool.backupFolder");
        CommandResult doctor = await swarm.Home.RunAsync("agent", "doctor", "--name", "a", "--port", "0");
        Assert.Contains("backup: problem: ", doctor.AssertSuccess().Error, StringComparison.Ordinal);

        File.Delete(folder);
        Directory.CreateDirectory(folder);
        string foreign = swarm.Home.File("backups/log-a-b-20200101T000000Z.tar", "");
        string old = swarm.Home.File("backups/log-a-20200101T000000Z.tar", "");
        await Until.HoldsAsync(() => !File.Exists(old), Replicas.Timeout, "the oldest backup is deleted");

        Assert.True(File.Exists(foreign));
        Assert.InRange(Directory.GetFiles(folder, "log-a-2*").Length, 2, 3);
    }

    [RequiresTool("nats-server")]
    public async Task A_restore_that_fails_or_is_interrupted_leaves_the_previous_log()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestAgent agent = await swarm.AddAsync("a");
        string backup = swarm.Home.File("log.tar");
        string staged = Path.Combine(agent.StateFolder, "restoring.tar");
        (await swarm.PoolAsync("a", "backup", backup)).AssertSuccess();
        await swarm.WaitForEndAsync(await swarm.DispatchAsync("a", "kept", "--bash", "one", "true"), "a");

        // The checksums do not cover the manifest, so only the broker refuses this file.
        string text = File.ReadAllText(backup, Encoding.Latin1);
        int storage = text.LastIndexOf("\"file\"", StringComparison.Ordinal);
        File.WriteAllText(backup + ".bad", text.Remove(storage, 6).Insert(storage, "\"tape\""), Encoding.Latin1);
        CommandResult failed = await swarm.PoolAsync("a", "restore", backup + ".bad", "--force");
        Assert.Contains("the previous log is back in place", failed.Error, StringComparison.Ordinal);
        Assert.False(File.Exists(staged));

        // Killed after the log was deleted.
        await agent.KillHostAsync();
        File.Copy(Path.Combine(agent.StateFolder, "before-restore.tar"), staged);
        Directory.Delete(Path.Combine(agent.StateFolder, "broker", "js", "jetstream"), recursive: true);
        await agent.StartAsync();

        // Killed before that, and the swarm has gone on.
        await agent.KillAsync();
        File.Copy(backup, staged);
        await agent.StartAsync();
        Assert.Equal(1, (await swarm.JsonAsync("campaign", "list")).GetArrayLength());
    }

    [RequiresTool("nats-server")]
    public async Task A_restore_suspends_the_retention_until_it_is_set_again()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        TestAgent agent = await swarm.AddAsync("a");
        string backup = swarm.Home.File("log.tar");
        await swarm.JsonAsync("campaign", "retention", "--max-age", "1d");
        (await swarm.PoolAsync("a", "backup", backup)).AssertSuccess();

        // The second backup contains the confirmation of the first restore.
        for (int round = 0; round < 2; round++)
        {
            (await swarm.PoolAsync("a", "restore", backup, "--force")).AssertSuccess();
            await agent.KillHostAsync();
            await agent.StartAsync();
            await swarm.WaitForCommonViewAsync("a");
            Assert.Equal("suspended", await StateAsync());
            CommandResult status = await swarm.Home.RunAsync("status");
            Assert.Contains("the retention is suspended", status.Output, StringComparison.Ordinal);

            await swarm.JsonAsync("campaign", "retention", "--max-age", "1d");
            Assert.Equal("on", await StateAsync());
            (await swarm.PoolAsync("a", "backup", backup)).AssertSuccess();
        }

        async Task<string?> StateAsync() =>
            (await swarm.JsonAsync("campaign", "retention")).GetProperty("retention").GetString();
    }

    [RequiresTool("nats-server")]
    public async Task An_evicted_agent_fails_to_start_and_names_the_pardon()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a");
        string[] join = swarm.JoinFlags;
        await (await swarm.AddAsync("b")).KillAsync();
        (await swarm.Home.RunAsync("agent", "evict", "b", "--agent", "a")).AssertSuccess();

        CommandResult started =
            await swarm.Home.RunAsync(["agent", "start", "--name", "b", "--port", "0", "--detach", .. join]);

        Assert.Equal(1, started.ExitCode);
        Assert.Contains("swarm agent pardon b", started.Error, StringComparison.Ordinal);
    }
}
