using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using System.Text.Json;
using System.Text.Json.Nodes;
using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Swarm.Agent.Security.Ca;
using Swarm.Agent.Security.Certificates;
using Swarm.Agent.Security.Identity;
using Swarm.Agent.Security.Trust;
using Xunit;
using Xunit.Abstractions;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>Today's agent opens the state folder that the released agent left when it was killed.</summary>
public sealed class ReleasedStateTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task The_log_replays_to_the_same_state_and_the_unfinished_campaign_completes()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        ReleasedFixture.ExtractTo(swarm.Home.Folder);
        string state = swarm.Home.File("alpha");
        await IssueNewCertificateAsync(state, swarm.Home.File("issuer"));

        // Held at the released protocol first, as in a rolling upgrade that may still be undone.
        TestAgent alpha = await swarm.AddAsync("alpha", "--state", state, "--set", "agreement.maxProtocol=4");
        CampaignJson resumed = await swarm.WaitForEndAsync("half-done", "alpha");

        Assert.Equal("Completed", resumed.State);
        Assert.Equal([1, 2, 1], ((string[])["first", "second", "third"]).Select(resumed.AttemptsOf));
        Assert.Equal("one\ntwo\nthree\n", await FetchAsync(swarm, "half-done/third/three.txt"));
        await AssertAsReleasedAsync(swarm);
        Assert.DoesNotContain(alpha.Log, line => line.Contains("uses protocol", StringComparison.Ordinal));

        (await swarm.RunAsync("agent", "stop", "alpha")).AssertSuccess();
        await alpha.StartAsync("--state", state);
        await alpha.WaitForLogAsync("the swarm uses protocol");
        await AssertAsReleasedAsync(swarm);

        (await swarm.RunAsync("agent", "stop", "alpha")).AssertSuccess();
        alpha.Launch("--state", state, "--set", "agreement.maxProtocol=4");
        CommandResult refused = await alpha.WaitForExitAsync(TestHome.CommandTimeout);
        Assert.Equal(78, refused.ExitCode);
        Assert.Contains("this agent supports only 4", refused.Error, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server", RequiresToolAttribute.ReplicatingNats)]
    public async Task The_log_is_replicated_with_its_sequences_and_timestamps()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        ReleasedFixture.ExtractTo(swarm.Home.Folder);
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
    }

    [RequiresTool("nats-server")]
    public async Task The_campaigns_are_archived_and_the_log_is_trimmed_without_a_change_to_them()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        ReleasedFixture.ExtractTo(swarm.Home.Folder);
        string state = swarm.Home.File("alpha");
        await IssueNewCertificateAsync(state, swarm.Home.File("issuer"));
        TestAgent alpha = await swarm.AddAsync("alpha", "--state", state, "--set", "pool.retention=00:00:00");
        await swarm.WaitForEndAsync("half-done", "alpha");
        await alpha.WaitForLogAsync("the swarm uses protocol");

        long first = (await swarm.JsonAsync("pool", "checkpoint")).GetProperty("sequence").GetInt64();
        (await swarm.RunAsync("pool", "checkpoint")).AssertSuccess();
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
            AssertContains(Parse(File.ReadAllText(file)), Parse(today.GetRawText()), name);
        }

        Assert.Equal("STORED DATA OPENS\n", await FetchAsync(swarm, "completed/upper/b.txt"));
        Assert.Equal("1\n2\n3\n", await FetchAsync(swarm, "completed/flaky/d/c.txt"));
        CommandResult logs = (await swarm.RunAsync("activity", "logs", "failed/fails")).AssertSuccess();
        Assert.Contains("broken", logs.Output + logs.Error, StringComparison.Ordinal);
    }

    // The state folder was unpacked in another place, and paths of published files say where it is now.
    private static JsonNode? Parse(string json) => JsonNode.Parse(Regex.Replace(json, "/[^\" ]*/alpha/data/", "DATA/"));

    // Fields may be added. Every released one keeps its value, including the timestamps.
    private static void AssertContains(JsonNode? released, JsonNode? today, string path)
    {
        switch (released)
        {
            case JsonObject fields:
                Assert.All(fields, field => AssertContains(field.Value, today?[field.Key], $"{path}.{field.Key}"));
                break;
            case JsonArray items:
                Assert.True(items.Count == today?.AsArray().Count, $"{path} was {released} and is {today}");
                Assert.All(items, (item, index) => AssertContains(item, today![index], $"{path}[{index}]"));
                break;
            default:
                Assert.True(JsonNode.DeepEquals(released, today), $"{path} was {released} and is {today}");
                break;
        }
    }

    private static async Task<string> FetchAsync(TestSwarm swarm, string reference)
    {
        string file = swarm.Home.File(Path.GetRandomFileName());
        (await swarm.RunAsync("data", "get", reference, file)).AssertSuccess();
        return File.ReadAllText(file);
    }

    // The fixture has no private keys. The agent gets a new key under a second root, as during 'swarm ca rotate'; the
    // released root stays trusted, so the signatures in the log are really checked against it.
    private static async Task IssueNewCertificateAsync(string state, string issuerFolder, params string[] others)
    {
        TimeProvider time = TimeProvider.System;
        IdentityFolder folder = IdentityFolder.OfAgent(state);
        TrustBundle released = SignedTrust.Parse(File.ReadAllText(folder.TrustFile)).Bundle;
        using ECDsa key = CertificateKeys.New();
        X509Certificate2 root = CertificateAuthority.NewRoot(key, released.Swarm, time);
        SignedTrust trust = SignedTrust.Sign(
            released with { Version = released.Version + 1, Roots = [.. released.Roots, root] }, [key]);
        Directory.CreateDirectory(issuerFolder);
        using CertificateIssuer issuer = new(
            new CertificateAuthority(released.Swarm, root.CopyWithPrivateKey(key), isRoot: true, time),
            new IssuanceStore(issuerFolder, time),
            OfflineIssuance.Rules,
            () => trust.Text,
            NullLogger.Instance,
            time);
        foreach (string agent in (string[])[state, .. others])
        {
            Directory.CreateDirectory(agent, UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);
            using EnrolmentKeys keys = new(IdentityFolder.OfAgent(agent), isIssuer: false, NullLogger.Instance, time);
            keys.Save(
                await issuer.AdmitAsync(keys.Request(Path.GetFileName(agent)), default),
                TrustBundle.FingerprintOf(root));
        }
    }
}
