using System.Text.Json;
using Xunit;
using static Swarm.EndToEndTests.Compatibility.CommonFixtureChecks;
using static Swarm.EndToEndTests.Compatibility.ReleasedState;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>Today's agent continues the swarm that 0.3.0 or a later release left when it was killed.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class ThirdReleaseStateTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public Task The_swarm_of_the_third_release_is_found_as_it_was_and_continues_and_its_backup_restores() =>
        ContinueReleaseAsync("v3");

    [RequiresTool("nats-server")]
    public Task The_same_holds_for_the_swarm_of_the_fourth_release() => ContinueReleaseAsync("v4");

    [RequiresTool("nats-server")]
    public Task The_same_holds_for_the_swarm_of_the_fifth_release() => ContinueReleaseAsync("v5");

    private async Task ContinueReleaseAsync(string release)
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        ReleasedFixture.ExtractTo(release, swarm.Home.Folder);
        string state = swarm.Home.File("alpha");
        await IssueNewCertificateAsync(state, swarm.Home.File("issuer"), swarm.Home.StateOf("beta"));
        string hours = File.ReadAllText(Path.Combine(state, "workers", "core-hours.json"));
        await swarm.AddWithFlagsAsync("alpha", ["--state", state], WriteConfiguration(swarm.Home));

        await AssertGrowsToItsEndAsync(swarm);
        await Until.HoldsAsync(
            async () => (await swarm.JsonAsync("trigger", "list")).EnumerateArray()
                .All(trigger => trigger.GetProperty("backlog").ValueKind == JsonValueKind.Number),
            TestHome.CommandTimeout,
            "the triggers have scanned their folders");
        await AssertAsReleasedAsync(swarm, "*");
        await AssertTrimmedAsync(swarm);
        string allocation = await AssertWorkerRecordsAsync(swarm, JsonElement.Parse(hours));

        await ContinueAsync(swarm, state);
        await ContinueDataSetsAsync(swarm, state);
        await using (await ReplaceAllocationAsync(swarm, allocation))
        {
            await ContinuePipelineAsync(swarm);
            await ResumePipelineAsync(swarm);
            await RunCommandsAsync(swarm);
        }

        await ContinueRetentionAsync(swarm);
        await AssertBackupRestoresAsync(swarm, state);
        await RunAtAlphaAsync(swarm, "pool", "lost");
        await RunAtAlphaAsync(swarm, "pool", "lost", "--folders");

        await swarm.AddAsync("beta");
        await swarm.WaitForCommonViewAsync("alpha", "beta");
        await RunAtAlphaAsync(swarm, "agent", "retire", "beta");
    }

    // With this timeout the released allocation stays until the test ends it.
    private static string WriteConfiguration(TestHome home) => home.File(
        "alpha.yaml",
        $"""
        name: alpha
        cores: 4
        workers:
          timeout: 30m
          groups:
            - name: large
              cores: 8
              start: [/bin/sh, -c, 'ln -f $SWARM_TOKEN_FILE {home.File("large.token")}; echo new-node']
              stop: [/bin/sh, -c, 'echo $SWARM_HANDLE >> {home.File("stopped")}']
            - name: spare
        """);

    // Returns the name of the released allocation.
    private static async Task<string> AssertWorkerRecordsAsync(TestSwarm swarm, JsonElement hours)
    {
        JsonElement released = JsonElement.Parse(File.ReadAllText(swarm.Home.File("workers.json")));
        JsonElement today = await swarm.JsonAsync("worker", "list");

        double used = hours.GetProperty("large")[0].GetDouble();
        Assert.True(used > 0.001, "the released worker has worked");
        Assert.Equal(used, today.GetProperty("groups")[0].GetProperty("usedCoreHours").GetDouble(), 0.0001);

        // No token is valid for more than ten years.
        JsonElement tokens = released.GetProperty("tokens");
        long expiresMicros = tokens[0].GetProperty("expiresMicros").GetInt64();
        if (TimeProvider.System.GetUtcNow() < DateTimeOffset.UnixEpoch.AddMicroseconds(expiresMicros))
        {
            AssertContains(tokens.GetRawText(), today.GetProperty("tokens"), "tokens");
        }

        string name = released.GetProperty("allocations")[0].GetProperty("name").GetString()!;
        AssertContains($$"""{"allocations": [{"name": "{{name}}", "job": "released-node"}]}""", today, "worker list");
        return name;
    }

    // The group stops the released allocation by its handle, and starts another for the work that waits.
    private static async Task<ChildProgram> ReplaceAllocationAsync(TestSwarm swarm, string allocation)
    {
        await RunAtAlphaAsync(swarm, "worker", "revoke", allocation);
        await Until.HoldsAsync(
            () => File.Exists(swarm.Home.File("large.token")), TestHome.CommandTimeout, "a new allocation");
        Assert.Equal("released-node\n", File.ReadAllText(swarm.Home.File("stopped")));
        return swarm.Home.Start(
            ["worker", "start", "--token-file", "large.token", "--cores", "8", "--scratch", "scratch"]);
    }

    private static async Task ContinuePipelineAsync(TestSwarm swarm)
    {
        string[] saved = ["liver/clean.txt GGCA\n", "liver/gc.txt liver 3\n", "lung/clean.txt ATGC\n"];
        Assert.Equal(saved, ResultsIn(swarm.Home));

        CampaignJson ended = await swarm.WaitForEndAsync("pipeline", "alpha");
        await RunAtAlphaAsync(swarm, "data", "get", "pipeline", "results");

        Assert.Equal("Completed", ended.State);
        Assert.Equal(["count-lung"], ended.Activities.Where(name => ended.AttemptsOf(name) > 1));
        Assert.Equal([.. saved, "lung/gc.txt lung 2\n", "report.txt GC\nliver 3\nlung 2\n"], ResultsIn(swarm.Home));
    }

    // A file that was not recognised as the released run's would be moved to .swarm-old.
    private static async Task ResumePipelineAsync(TestSwarm swarm)
    {
        swarm.Home.File("samples/lung.txt", "GGCC\n");
        string[] resume = ["campaign", "run", "pipeline.cs", "--input", "samples/sheet.csv", "--resume", "pipeline"];

        await RunAtAlphaAsync(swarm, [.. resume, "--dry-run"]);
        await RunAtAlphaAsync(swarm, [.. resume, "--id", "resumed", "--results", "results"]);

        Assert.Equal(
            [
                "liver/clean.txt GGCA\n", "liver/gc.txt liver 3\n", "lung/clean.txt GGCC\n", "lung/gc.txt lung 4\n",
                "report.txt GC\nliver 3\nlung 4\n",
            ],
            ResultsIn(swarm.Home));

        // The samples are in another folder now, so 'clean' runs again, and gives the same bytes for the liver.
        JsonElement unchanged = await RunAtAlphaAsync(swarm, "activity", "show", "resumed/count-liver");
        Assert.True(unchanged.GetProperty("reused").GetBoolean());
    }

    private static IEnumerable<string> ResultsIn(TestHome home) =>
        Directory.GetFiles(home.File("results"), "*", SearchOption.AllDirectories).Order(StringComparer.Ordinal)
            .Where(file => Path.GetFileName(file) != ".swarm-results")
            .Select(file => $"{Path.GetRelativePath(home.File("results"), file)} {File.ReadAllText(file)}");

    // The second campaign is for the second set only if the first set did not fire again.
    private static async Task ContinueDataSetsAsync(TestSwarm swarm, string state)
    {
        File.WriteAllText(Path.Combine(state, "data", "sets", "run-2", "b.txt"), "the rest\n");
        File.WriteAllText(Path.Combine(state, "data", "sets", "run-2", "done.flag"), "");
        await swarm.Founder.WaitForLogAsync("trigger runs started campaign runs-2-");

        JsonElement trigger = (await RunAtAlphaAsync(swarm, "trigger", "list"))[1];
        string fired = trigger.GetProperty("lastCampaign").GetString()!;
        await swarm.WaitForEndAsync(fired, "alpha");
        Assert.Equal(2, trigger.GetProperty("started").GetInt64());
        Assert.Equal("16\n", await FetchAsync(swarm, $"{fired}/size/size.txt"));
    }

    private static async Task ContinueRetentionAsync(TestSwarm swarm)
    {
        Assert.Equal(4, (await swarm.RunAsync("campaign", "show", "expired")).ExitCode);
        Assert.Equal("pinned".PadLeft(150_000), await FetchAsync(swarm, "pinned/fill/blanks"));

        // The agent applies the retention after any deletion, and otherwise only once a minute.
        await RunAtAlphaAsync(swarm, "campaign", "unpin", "pinned");
        await RunAtAlphaAsync(swarm, "campaign", "delete", "resumed");

        await Until.HoldsAsync(
            async () => (await swarm.RunAsync("campaign", "show", "pinned")).ExitCode == 4,
            TimeSpan.FromMinutes(2),
            "the retention deletes the unpinned campaign");
        (await swarm.RunAsync("campaign", "show", "completed")).AssertSuccess();
    }

    private static async Task RunCommandsAsync(TestSwarm swarm)
    {
        swarm.Home.File(
            "template.cs",
            """
            var campaign = new Swarm.Sdk.Campaign("list");
            campaign.Step("list").Bash("ls input").Reads(Swarm.Sdk.Trigger.File);
            await campaign.DispatchAsync();
            """);
        string[] commands =
        [
            "worker token spare --owner bo", "worker list", "status", "campaign show pipeline",
            "campaign source pipeline", "campaign stats pipeline", "campaign pin pipeline", "campaign list",
            "campaign retention --max-age 90d --max-size 1GiB --dry-run",
            "campaign delete --state completed --dry-run", "activity show pipeline/count-liver", "data ls pipeline",
            "data copies", "trigger add more template.cs --watch alpha://sets --marker other.flag",
            "trigger update more template.cs", "trigger retry frames", "pegasus setup pegasus",
            "activity debug pipeline/count-liver --to debugged",
        ];
        foreach (string command in commands)
        {
            await RunAtAlphaAsync(swarm, command.Split(' '));
        }
    }
}
