using System.Text;
using System.Text.Json;
using System.Text.Json.Nodes;
using Xunit;
using static Swarm.EndToEndTests.Compatibility.ReleasedState;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>Checks and continues what <c>fixture-steps.sh</c> puts into the swarm of each release from 0.2.0.</summary>
internal static class CommonFixtureChecks
{
    /// <summary>Runs a command, and returns the last JSON document that it prints.</summary>
    internal static async Task<JsonElement> RunAtAlphaAsync(TestSwarm swarm, params string[] arguments)
    {
        await using ChildProgram program =
            swarm.Home.Start([.. arguments, "--output", "json"], KeyValuePair.Create("SWARM_AGENT", (string?)"alpha"));
        CommandResult result = await program.WaitAsync(TimeSpan.FromMinutes(2));
        Assert.True(result.Output.Length > 0, $"swarm {string.Join(' ', arguments)}: {result.Error}");
        Utf8JsonReader reader = new(Encoding.UTF8.GetBytes(result.Output), new() { AllowMultipleValues = true });
        JsonElement document = default;
        while (reader.Read())
        {
            document = JsonElement.ParseValue(ref reader);
        }

        return document;
    }

    internal static async Task AssertGrowsToItsEndAsync(TestSwarm swarm)
    {
        CampaignJson grown = await swarm.WaitForEndAsync("growing", "alpha");
        Assert.Equal("Completed", grown.State);
        Assert.Equal([1, 2, 1], Enumerable.Range(1, 3).Select(line => grown.AttemptsOf($"square.of.{line}")));
        Assert.Equal("4\n9\n16\n", await FetchAsync(swarm, "growing/all/all.txt"));
        Assert.Equal("32\n", await FetchAsync(swarm, "growing/double/3/n"));
    }

    // A file's name is the command that printed it, with '+' for '/'.
    internal static async Task AssertAsReleasedAsync(TestSwarm swarm, string pattern, string folder = "expected")
    {
        string[] files = Directory.GetFiles(swarm.Home.File(folder), pattern);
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

    internal static async Task AssertTrimmedAsync(TestSwarm swarm)
    {
        long first = JsonNode.Parse(File.ReadAllText(swarm.Home.File("pool.json")))!["firstSequence"]!.GetValue<long>();
        Assert.True(first > 1, "the released log was trimmed");
        Assert.Equal(first, (await swarm.JsonAsync("pool", "status")).GetProperty("firstSequence").GetInt64());
        Assert.Equal(4, (await swarm.RunAsync("campaign", "show", "deleted")).ExitCode);
        Assert.Equal("COMPLETED DATA OPENS\n", await FetchAsync(swarm, "completed/upper/b.txt"));
        Assert.Equal("ran on node\n", await FetchAsync(swarm, "across/back/f.txt"));
    }

    internal static async Task ContinueAsync(TestSwarm swarm, string state)
    {
        await RunAtAlphaAsync(swarm, "activity", "approve", "review/sign");
        await swarm.WaitForEndAsync("review", "alpha");
        Assert.Equal("draft\napproved\n", await FetchAsync(swarm, "review/publish/final.txt"));

        await RunAtAlphaAsync(swarm, "campaign", "retry", "failed");
        await swarm.WaitForEndAsync("failed", "alpha");
        Assert.Equal("mended\nmended\n", await FetchAsync(swarm, "failed/reader/d.txt"));

        // Files fire oldest first, so the third campaign is for the new file only if the old ones did not fire again.
        File.Move(swarm.Home.File("frame", "a new frame\n"), Path.Combine(state, "data", "in", "new.tif"));
        await swarm.Founder.WaitForLogAsync("trigger frames started campaign frames-3-");
        JsonElement trigger = (await RunAtAlphaAsync(swarm, "trigger", "list"))[0];
        string fired = trigger.GetProperty("lastCampaign").GetString()!;
        await swarm.WaitForEndAsync(fired, "alpha");
        Assert.Equal(3, trigger.GetProperty("started").GetInt64());
        Assert.Equal("12\n", await FetchAsync(swarm, $"{fired}/size/size.txt"));
    }

    internal static async Task AssertBackupRestoresAsync(TestSwarm swarm, string state)
    {
        // Without its own record of the checkpoints, the agent verifies the released signatures.
        await RunAtAlphaAsync(swarm, "pool", "restore", swarm.Home.File("backup.tar"), "--force");
        await swarm.Founder.WaitForExitAsync(TestHome.CommandTimeout);
        File.Delete(Path.Combine(state, "checkpoints"));
        await swarm.Founder.StartAsync("--state", state);
        await AssertGrowsToItsEndAsync(swarm);
        await AssertAsReleasedAsync(swarm, "activity*");
        await AssertAsReleasedAsync(swarm, "policy*");
    }
}
