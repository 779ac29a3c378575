using System.Text.Json;
using Xunit;
using static Swarm.EndToEndTests.Compatibility.ReleasedState;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>Today's agent opens the state folder that the agent of 0.1.0 left when it was killed.</summary>
[Trait("Run", "CI")]
public sealed class ReleasedStateTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task The_log_replays_to_the_same_state_and_the_unfinished_campaign_completes()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        ReleasedFixture.ExtractTo("v1", swarm.Home.Folder);
        string state = swarm.Home.File("alpha");
        await IssueNewCertificateAsync(state, swarm.Home.File("issuer"));

        // Held at the previous release's protocol first, as in a rolling upgrade that may still be undone.
        TestAgent alpha = await swarm.AddAsync("alpha", "--state", state, "--set", "agreement.maxProtocol=24");
        CampaignJson resumed = await swarm.WaitForEndAsync("half-done", "alpha");

        Assert.Equal("Completed", resumed.State);
        Assert.Equal([1, 2, 1], ((string[])["first", "second", "third"]).Select(resumed.AttemptsOf));
        Assert.Equal("one\ntwo\nthree\n", await FetchAsync(swarm, "half-done/third/three.txt"));
        await AssertAsReleasedAsync(swarm);
        Assert.DoesNotContain(alpha.Log, line => line.Contains("uses protocol 25", StringComparison.Ordinal));

        (await swarm.RunAsync("agent", "stop", "alpha")).AssertSuccess();
        await alpha.StartAsync("--state", state);
        await alpha.WaitForLogAsync("the swarm uses protocol 25");
        await AssertAsReleasedAsync(swarm);

        (await swarm.RunAsync("agent", "stop", "alpha")).AssertSuccess();
        alpha.Launch("--state", state, "--set", "agreement.maxProtocol=24");
        CommandResult refused = await alpha.WaitForExitAsync(TestHome.CommandTimeout);
        Assert.Equal(78, refused.ExitCode);
        Assert.Contains("this agent supports only 24", refused.Error, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server", RequiresToolAttribute.ReplicatingNats)]
    [Trait("Tier", "Full")]
    public async Task The_log_is_replicated_with_its_sequences_and_timestamps()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        ReleasedFixture.ExtractTo("v1", swarm.Home.Folder);
        string state = swarm.Home.File("alpha");
        await IssueNewCertificateAsync(
            state, swarm.Home.File("issuer"), swarm.Home.StateOf("b"), swarm.Home.StateOf("c"));
        TestAgent alpha = await swarm.AddAsync("alpha", Replicas.Launch, "--state", state);
        await swarm.WaitForEndAsync("half-done", "alpha");
        await swarm.AddWithFlagsAsync("b", ["--join", alpha.Endpoint, .. Replicas.Launch.Flags]);
        await swarm.AddWithFlagsAsync("c", ["--join", alpha.Endpoint, .. Replicas.Launch.Flags]);
        await swarm.WaitForCommonViewAsync("alpha", "b", "c");

        (await swarm.PoolAsync("alpha", "replicate", "alpha", "b", "c")).AssertSuccess();

        await alpha.KillHostAsync();
        Directory.Delete(Path.Combine(state, "broker", "js"), recursive: true);
        await alpha.StartAsync("--state", state);
        await AssertAsReleasedAsync(swarm);

        await swarm.WaitForCopiesAsync("b", "alpha", "b", "c");
        await Task.WhenAll(swarm.Agents.Select(agent => agent.KillHostAsync()));
        (await swarm.Home.RunAsync(["pool", "recover", "--name", "b", "--force", .. Replicas.Launch.Flags]))
            .AssertSuccess();
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_campaigns_are_archived_and_the_log_is_trimmed_without_a_change_to_them()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        ReleasedFixture.ExtractTo("v1", swarm.Home.Folder);
        string state = swarm.Home.File("alpha");
        await IssueNewCertificateAsync(state, swarm.Home.File("issuer"));
        TestAgent alpha = await swarm.AddAsync("alpha", "--state", state, "--set", "pool.retention=00:00:00");
        await swarm.WaitForEndAsync("half-done", "alpha");
        await alpha.WaitForLogAsync("the swarm uses protocol");

        long first = (await swarm.JsonAsync("pool", "snapshot")).GetProperty("sequence").GetInt64();
        (await swarm.RunAsync("pool", "snapshot")).AssertSuccess();
        await alpha.WaitForLogAsync("trimmed the log");
        await alpha.KillHostAsync();
        File.Delete(Path.Combine(state, "checkpoints"));
        await alpha.StartAsync("--state", state);

        Assert.Equal(first, (await swarm.JsonAsync("pool", "status")).GetProperty("firstSequence").GetInt64());
        await AssertAsReleasedAsync(swarm);
        (await swarm.RunAsync("campaign", "delete", "completed")).AssertSuccess();
        Assert.True((await swarm.JsonAsync("data", "gc"))[0].GetProperty("bytes").GetInt64() > 0);
        Assert.Equal(4, (await swarm.RunAsync("campaign", "show", "completed")).ExitCode);
    }

    private static async Task AssertAsReleasedAsync(TestSwarm swarm)
    {
        string[] files = Directory.GetFiles(swarm.Home.File("expected"));
        Assert.Equal(12, files.Length);
        foreach (string file in files.Where(file => Path.GetFileName(file) != "half-done.json"))
        {
            string name = Path.GetFileNameWithoutExtension(file).Replace('.', '/');
            JsonElement today = await swarm.JsonAsync(name.Contains('/') ? "activity" : "campaign", "show", name);
            AssertContains(File.ReadAllText(file), today, name);
        }

        Assert.Equal("STORED DATA OPENS\n", await FetchAsync(swarm, "completed/upper/b.txt"));
        Assert.Equal("1\n2\n3\n", await FetchAsync(swarm, "completed/flaky/d/c.txt"));
        CommandResult logs = (await swarm.RunAsync("activity", "logs", "failed/fails")).AssertSuccess();
        Assert.Contains("broken", logs.Output + logs.Error, StringComparison.Ordinal);
    }
}
