using System.Text.Json;
using System.Text.Json.Nodes;
using Xunit;
using Xunit.Abstractions;
using static Swarm.EndToEndTests.Compatibility.ReleasedState;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>
/// Today's agent continues the swarm that the agent of 0.2.0 left when it was killed. That swarm has everything that
/// the commands of 0.2.0 show, so their JSON fields are listed here too.
/// </summary>
public sealed class SecondReleaseStateTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_swarm_is_found_as_it_was_and_continues_and_its_backup_restores()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        ReleasedFixture.ExtractTo("v2", swarm.Home.Folder);
        string state = swarm.Home.File("alpha");
        await IssueNewCertificateAsync(state, swarm.Home.File("issuer"));
        TestAgent alpha = await swarm.AddAsync("alpha", "--state", state);
        JsonFields json = new(swarm.Home) { Agent = "alpha" };

        await AssertGrowsToItsEndAsync(swarm);
        await AssertAsReleasedAsync(swarm, "*");
        await AssertTrimmedAsync(swarm);
        await ListReportsAsync(json);
        await ContinueAsync(swarm, json, state);

        // Without its own record of the checkpoints, the agent verifies the released signatures.
        await json.RunAsync("pool", "restore", swarm.Home.File("backup.tar"), "--force");
        await alpha.WaitForExitAsync(TestHome.CommandTimeout);
        File.Delete(Path.Combine(state, "checkpoints"));
        await alpha.StartAsync("--state", state);
        await AssertGrowsToItsEndAsync(swarm);
        await AssertAsReleasedAsync(swarm, "activity*");
        await AssertAsReleasedAsync(swarm, "policy*");

        await ListChangesAsync(swarm, json);
        ReleasedFixture.AssertStillOffers("json-services.txt", json.Lines);
    }

    [Fact]
    public async Task Lab_results_keep_their_layout_and_compare_with_released_ones()
    {
        await using TestHome home = new();
        ReleasedFixture.ExtractTo("v2", home.Folder);
        JsonFields json = new(home);

        await json.RunAsync("lab", "run", "experiment.yaml", "--to", "today");
        await json.RunAsync("lab", "compare", "lab", "today", "--to", "both");

        Assert.Empty(LayoutOf(home.File("lab")).Except(LayoutOf(home.File("today"))));
        Assert.Equal(1 + 2 + 2, File.ReadAllLines(home.File("both/runs.csv")).Length);
        json.Add(["lab", "results.json"], File.ReadAllText(home.File("today/results.json")));
        ReleasedFixture.AssertStillOffers("json-lab.txt", json.Lines);
    }

    // The files, and the columns of each table.
    private static IEnumerable<string> LayoutOf(string folder) =>
        from file in Directory.EnumerateFiles(folder, "*", SearchOption.AllDirectories)
        where Path.GetFileName(Path.GetDirectoryName(file)) != "runs"
        from column in Path.GetExtension(file) == ".csv" ? File.ReadLines(file).First().Split(',') : [""]
        select $"{Path.GetRelativePath(folder, file)} {column}";

    private static async Task AssertGrowsToItsEndAsync(TestSwarm swarm)
    {
        CampaignJson grown = await swarm.WaitForEndAsync("growing", "alpha");
        Assert.Equal("Completed", grown.State);
        Assert.Equal([1, 2, 1], Enumerable.Range(1, 3).Select(line => grown.AttemptsOf($"square.of.{line}")));
        Assert.Equal("4\n9\n16\n", await FetchAsync(swarm, "growing/all/all.txt"));
        Assert.Equal("32\n", await FetchAsync(swarm, "growing/double/3/n"));
    }

    // A file's name is the command that printed it, with '+' for '/'.
    private static async Task AssertAsReleasedAsync(TestSwarm swarm, string pattern)
    {
        string[] files = Directory.GetFiles(swarm.Home.File("expected"), pattern);
        Assert.NotEmpty(files);
        foreach (string file in files)
        {
            string command = Path.GetFileNameWithoutExtension(file).Replace('+', '/');
            AssertContains(WithoutAges(File.ReadAllText(file)), await swarm.JsonAsync(command.Split(' ')), command);
        }
    }

    // These two count up to the present.
    private static string WithoutAges(string json)
    {
        JsonNode released = JsonNode.Parse(json)!;
        JsonObject first = (released is JsonArray list ? list[0]! : released).AsObject();
        first.Remove("heardAgoMicros");
        if ((string?)first["state"] == "Running")
        {
            first.Remove("tookMicros");
        }

        return released.ToJsonString();
    }

    private static async Task AssertTrimmedAsync(TestSwarm swarm)
    {
        long first = JsonNode.Parse(File.ReadAllText(swarm.Home.File("pool.json")))!["firstSequence"]!.GetValue<long>();
        Assert.True(first > 1, "the released log was trimmed");
        Assert.Equal(first, (await swarm.JsonAsync("pool", "status")).GetProperty("firstSequence").GetInt64());
        Assert.Equal(4, (await swarm.RunAsync("campaign", "show", "deleted")).ExitCode);
        Assert.Equal("COMPLETED DATA OPENS\n", await FetchAsync(swarm, "completed/upper/b.txt"));
        Assert.Equal("ran on node\n", await FetchAsync(swarm, "across/back/f.txt"));
    }

    private static async Task ContinueAsync(TestSwarm swarm, JsonFields json, string state)
    {
        await json.RunAsync("activity", "approve", "review/sign");
        await swarm.WaitForEndAsync("review", "alpha");
        Assert.Equal("draft\napproved\n", await FetchAsync(swarm, "review/publish/final.txt"));

        await json.RunAsync("campaign", "retry", "failed");
        await swarm.WaitForEndAsync("failed", "alpha");
        Assert.Equal("mended\nmended\n", await FetchAsync(swarm, "failed/reader/d.txt"));

        // Files fire oldest first, so the third campaign is for the new file only if the old ones did not fire again.
        File.Move(swarm.Home.File("frame", "a new frame\n"), Path.Combine(state, "data", "in", "new.tif"));
        await swarm.Founder.WaitForLogAsync("trigger frames started campaign frames-3-");
        JsonElement trigger = (await json.RunAsync("trigger", "list"))[0];
        string fired = trigger.GetProperty("lastCampaign").GetString()!;
        await swarm.WaitForEndAsync(fired, "alpha");
        Assert.Equal(3, trigger.GetProperty("started").GetInt64());
        Assert.Equal("12\n", await FetchAsync(swarm, $"{fired}/size/size.txt"));
    }

    private static async Task ListReportsAsync(JsonFields json)
    {
        string[] commands =
        [
            "campaign list", "campaign show failed", "campaign show review", "campaign analyze failed",
            "campaign stats growing", "campaign logs failed", "campaign graph growing --to graph.dot",
            "campaign report growing --to report.html",
            "activity list growing", "activity show failed/fails", "activity show completed/upper", "data ls completed",
            "data lineage completed/upper/b.txt", "data get completed results", "agent status", "policy show",
            "pool status", "site list", "campaign new starter",
        ];
        foreach (string command in commands)
        {
            await json.RunAsync(command.Split(' '));
        }
    }

    private static async Task ListChangesAsync(TestSwarm swarm, JsonFields json)
    {
        string[] commands =
        [
            "activity cancel review/publish", "activity reject review/sign", "trigger pause frames",
            "trigger resume frames", "trigger remove frames", "policy set bandit", "site set hpc --cores 1",
            "site unlink hpc", "campaign delete completed", "data gc", "pool checkpoint", "pool backup new.tar",
        ];
        foreach (string command in commands)
        {
            await json.RunAsync(command.Split(' '));
        }

        await swarm.AddWithFlagsAsync("other", []);
        JsonElement invitation = await json.RunAsync("site", "invite", "lab", "--as", "far", "--agent", "other");
        await json.RunAsync("site", "link", invitation.GetProperty("token").GetString()!);
    }
}
