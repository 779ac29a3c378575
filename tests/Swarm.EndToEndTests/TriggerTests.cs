using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Triggers, through the command line and real agents.</summary>
public sealed class TriggerTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    /// <summary>A campaign file that appends a line to the execution log, with the content of its new files.</summary>
    internal static string Template(TestSwarm swarm) => swarm.Home.File("template.cs", $$"""
        using Swarm.Sdk;
        Campaign campaign = new("template");
        string files = args.Length > 0 ? args[0] : $"$(cat {Trigger.Files}/*)";
        campaign.Step("record").Bash($"echo \"{files:raw}\" >> {{swarm.ExecutionLog}}");
        await campaign.DispatchAsync();
        """);

    [RequiresTool("nats-server")]
    public async Task A_file_starts_exactly_one_campaign_across_a_restart_of_its_agent()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "scope");
        string folder = Directory.CreateDirectory(Path.Combine(swarm.Founder.StateFolder, "data", "in")).FullName;
        File.WriteAllText(Path.Combine(folder, "old"), "old");
        (await swarm.RunAsync(
            "trigger", "add", "frames", Template(swarm), "--watch", "scope://in", "--settle", "100ms")).AssertSuccess();

        File.WriteAllText(Path.Combine(folder, "first $(frame)"), "first");
        await WaitForCampaignAsync(swarm, "frames", 1);
        await swarm.Founder.KillAsync();
        File.WriteAllText(Path.Combine(folder, "second"), "second");
        File.SetUnixFileMode(Path.Combine(folder, "first $(frame)"), UnixFileMode.UserRead);
        await swarm.Founder.StartAsync();
        await WaitForCampaignAsync(swarm, "frames", 2);

        // Files fire in order, so once the third has, no earlier one can fire again.
        (await swarm.RunAsync("trigger", "pause", "frames")).AssertSuccess();
        File.WriteAllText(Path.Combine(folder, "third"), "third");
        (await swarm.RunAsync("trigger", "resume", "frames")).AssertSuccess();
        await WaitForCampaignAsync(swarm, "frames", 3);

        Assert.Equal(["first", "second", "third"], swarm.Executions());
        Assert.Equal(3, (await swarm.JsonAsync("campaign", "list")).GetArrayLength());
        Assert.StartsWith(
            "swarm trigger add frames ",
            (await swarm.JsonAsync("campaign", "source", "last")).GetProperty("commandLine").GetString(),
            StringComparison.Ordinal);
        (await swarm.RunAsync("trigger", "remove", "frames")).AssertSuccess();
        Assert.Equal(0, (await swarm.JsonAsync("trigger", "list")).GetArrayLength());
    }

    [RequiresTool("nats-server")]
    public async Task A_later_version_of_a_file_supersedes_its_campaign_and_the_trigger_does_not_expire()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "scope");
        string folder = Directory.CreateDirectory(Path.Combine(swarm.Founder.StateFolder, "data", "in")).FullName;
        JsonElement added = await swarm.JsonAsync(
            "trigger", "add", "frames", Template(swarm), "--watch", "scope://in", "--settle", "100ms");
        Assert.Equal(2200, DateTime.UnixEpoch.AddMicroseconds(added.GetProperty("expiresMicros").GetInt64()).Year);

        foreach ((int number, string name) in new[] { (1, "scan"), (2, "other"), (3, "scan") })
        {
            File.AppendAllText(Path.Combine(folder, name), "half");
            await WaitForCampaignAsync(swarm, "frames", number);
        }

        JsonElement[] all = [.. (await swarm.JsonAsync("campaign", "list")).EnumerateArray().OrderBy(IdOf)];
        Assert.Equal([IdOf(all[2]), "", ""], all.Select(one => one.GetProperty("supersededBy").GetString() ?? ""));
        Assert.Matches(
            $"superseded by +{IdOf(all[2])}", (await swarm.RunAsync("campaign", "show", IdOf(all[0]))).Output);

        static string IdOf(JsonElement campaign) => campaign.GetProperty("id").GetString()!;
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_schedule_continues_when_the_agent_that_fires_it_is_killed()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "z", "a", "b");
        (await swarm.RunAsync(
            "trigger", "add", "often", Template(swarm), "--cron", "* * * * * *", "--concurrency", "100", "--", "tick"))
            .AssertSuccess();
        await swarm["a"].WaitForLogAsync("trigger often started campaign");

        await swarm["a"].KillAsync();

        await Until.HoldsAsync(
            () => swarm["b"].Log.Concat(swarm["z"].Log).Any(line => line.Contains("trigger often started")),
            s_limit,
            "another agent fires");
        long started = (await swarm.JsonAsync("trigger", "pause", "often")).GetProperty("started").GetInt64();
        IEnumerable<long> numbers = (await swarm.JsonAsync("campaign", "list", "--limit", "1000")).EnumerateArray()
            .Select(campaign => long.Parse(campaign.GetProperty("id").GetString()!.Split('-')[1]));
        Assert.Equal(Enumerable.Range(1, (int)started).Select(number => (long)number), numbers.Order());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Data_sets_are_listed_at_another_agent_and_survive_an_update()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "desk", "scope");
        string folder = Directory.CreateDirectory(Path.Combine(swarm["scope"].StateFolder, "data", "in")).FullName;
        string template = swarm.Home.File("sets.cs", $$"""
            using Swarm.Sdk;
            Campaign campaign = new("sets");
            campaign.Step("record").Bash($"echo {args[0]} incoming/* $(ls input | wc -l) >> {{swarm.ExecutionLog}}")
                .Reads(Trigger.File, Trigger.Files).On("desk");
            await campaign.DispatchAsync();
            """);
        (await swarm.RunAsync(
            "trigger", "add", "runs", template, "--watch", "scope://in", "--marker", "done", "--incomplete-after", "1s",
            "--concurrency", "2", "--", "old")).AssertSuccess();
        WriteSet(folder, "r1", [.. Enumerable.Range(0, 1200).Select(i => $"f{i}"), "done"]);
        await WaitForCampaignAsync(swarm, "runs", 1);

        (await swarm.RunAsync("trigger", "pause", "runs")).AssertSuccess();
        WriteSet(folder, "r2", "a", "done");
        WriteSet(folder, "r3", "a");
        WriteSet(folder, "r4", "a\tb", "done");
        await WaitForCountsAsync(swarm, 1, "backlog", "incomplete", "skipped");
        string status = (await swarm.RunAsync("status", "--output", "json")).Output;
        Assert.All(["r3", "r4"], name => Assert.Contains(name, status, StringComparison.Ordinal));

        (await swarm.RunAsync("trigger", "update", "runs", template, "--", "new")).AssertSuccess();
        Assert.Equal(2, (await swarm.JsonAsync("trigger", "resume", "runs")).GetProperty("concurrency").GetInt32());
        await WaitForCampaignAsync(swarm, "runs", 2);
        await WaitForCountsAsync(swarm, 0, "backlog");
        Assert.Equal(["old incoming/r1 1201", "new incoming/r2 2"], swarm.Executions());
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_campaign_whose_data_set_has_changed_fails_and_says_so()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "scope");
        string folder = Path.Combine(swarm.Founder.StateFolder, "data", "in");
        WriteSet(folder, "r1", "a", "done");
        string template = swarm.Home.File("changed.cs", $$"""
            using Swarm.Sdk;
            Campaign campaign = new("changed");
            Activity rewrite = campaign.Step("rewrite").Bash("printf b > {{folder}}/r1/a");
            campaign.Step("read").Bash("true").Reads(Trigger.File).After(rewrite);
            await campaign.DispatchAsync();
            """);
        (await swarm.RunAsync(
            "trigger", "add", "runs", template, "--watch", "scope://in", "--marker", "done", "--existing"))
            .AssertSuccess();

        await WaitForCountsAsync(swarm, 1, "failed");
        Assert.Contains(
            "changed after it fired the trigger",
            (await swarm.RunAsync("campaign", "show", "last", "--output", "json")).Output,
            StringComparison.Ordinal);

        WriteSet(folder, "r1", "a");
        Assert.Contains("trigger update", (await swarm.RunAsync("campaign", "retry", "last")).AssertSuccess().Error);
        await WaitForCampaignAsync(swarm, "runs", 1);
        await WaitForCountsAsync(swarm, 0, "failed");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task An_archive_keeps_the_path_of_each_set_and_an_overwritten_file_is_reported()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "scope");
        string root = Path.Combine(swarm.Founder.StateFolder, "data");
        Directory.CreateDirectory($"{root}/in");
        string template = swarm.Home.File("archive.cs", """
            using Swarm.Sdk;
            Campaign campaign = new("archive");
            campaign.Transfer("all", from: Trigger.Files.As("sets"), to: "scope://all");
            campaign.Transfer("last", from: Trigger.File, to: "scope://last");
            await campaign.DispatchAsync();
            """);
        string[] add =
            ["trigger", "add", "runs", template, "--watch", "scope://in", "--pattern", "*/r*", "--marker", "done"];
        CommandResult refused = await swarm.RunAsync(add);
        refused.AssertRefused(2, "'scope://last'", "--fixed-paths");
        Assert.DoesNotContain("scope://all", refused.Error);
        (await swarm.RunAsync([.. add, "--fixed-paths"])).AssertSuccess();

        const string Report = "replaced a different file at .*scope://last/frame";
        foreach ((int number, string content) in new[] { (1, "same"), (2, "same"), (3, "other") })
        {
            Assert.DoesNotMatch(Report, (await swarm.RunAsync("status", "--output", "json")).Output);
            Directory.CreateDirectory($"{root}/in/day/r{number}");
            File.WriteAllText($"{root}/in/day/r{number}/frame", content);
            WriteSet($"{root}/in/day", $"r{number}", "done");
            await WaitForCampaignAsync(swarm, "runs", number);
            Assert.Equal(content, File.ReadAllText($"{root}/all/day/r{number}/frame"));
        }

        Assert.Matches(Report, (await swarm.RunAsync("status", "--output", "json")).Output);
        Assert.Matches(Report, (await swarm.RunAsync("campaign", "show", "last", "--output", "json")).Output);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task Results_in_the_watched_folder_fire_nothing_and_the_latest_firing_s_file_stays()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "scope");
        string folder = Path.Combine(swarm.Founder.StateFolder, "data", "in");
        Directory.CreateDirectory(folder);
        string template = swarm.Home.File("total.cs", $$"""
            using Swarm.Sdk;
            using static Swarm.Sdk.StepFile;
            Campaign campaign = new("total");
            var count = campaign.Step("count").Bash(
                $"! grep -q old {Trigger.File} || test -e {{folder}}/total && cp {Trigger.File} {Out("total")}");
            campaign.Transfer("keep", from: count.Retry(0).Output, to: "scope://in");
            await campaign.DispatchAsync();
            """);
        (await swarm.RunAsync(
            "trigger", "add", "sum", template, "--watch", "scope://in", "--settle", "100ms", "--fixed-paths"))
            .AssertSuccess();

        // The first firing fails until the second has published its file.
        File.WriteAllText($"{folder}/a", "old");
        await WaitForCountsAsync(swarm, 1, "failed");
        string first = (await swarm.JsonAsync("trigger", "list"))[0].GetProperty("lastFailed").GetString()!;
        File.WriteAllText($"{folder}/b", "new");
        await WaitForCampaignAsync(swarm, "sum", 2);
        (await swarm.RunAsync("campaign", "retry", first)).AssertSuccess();
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(first, "scope")).State);

        Assert.Equal("new", File.ReadAllText($"{folder}/total"));
        Assert.Contains(
            "file stays at", (await swarm.RunAsync("campaign", "show", first)).Output, StringComparison.Ordinal);

        // Files fire in order, so the total would come before this one.
        (await swarm.RunAsync("trigger", "update", "sum", template, "--fixed-paths")).AssertSuccess();
        await swarm.Founder.KillAsync();
        await swarm.Founder.StartAsync();
        File.WriteAllText($"{folder}/c", "last");
        await WaitForCampaignAsync(swarm, "sum", 3);
        Assert.Equal("last", File.ReadAllText($"{folder}/total"));
        await WaitForCountsAsync(swarm, 3, "started");
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_circle_is_reported_and_becomes_a_problem_once_it_turns()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "scope");
        string template = swarm.Home.File("circle.cs", """
            using Swarm.Sdk;
            Campaign campaign = new("circle");
            if (args is not [_, "copy", ..])
            {
                campaign.Transfer("pass", from: Trigger.Files, to: args[0]);
            }
            else
            {
                var copy = campaign.Step("copy").Bash($"cat {Trigger.File} > {StepFile.Out("a")}");
                campaign.Transfer("pass", from: copy.Output["a"], to: args[0]);
            }

            await campaign.DispatchAsync();
            """);
        Task<CommandResult> AddAsync(string name, string next) => swarm.RunAsync(
            "trigger", "add", name, template, "--watch", $"scope://{name}", "--settle", "100ms",
            "--", $"scope://{next}");

        CommandResult none = await swarm.RunAsync("trigger", "list");
        Assert.StartsWith("TRIGGER ", none.Output);
        Assert.Contains("No triggers. Add one with 'swarm trigger add'.", none.Error);
        Assert.DoesNotContain("in a circle", (await AddAsync("one", "two")).AssertSuccess().Error);
        Assert.Contains("'two' may be in a circle", (await AddAsync("two", "one")).AssertSuccess().Error);
        Assert.Contains("'one' may be in a circle", (await swarm.RunAsync("trigger", "list")).Error);

        // A file that is only transferred returns once, and stops there.
        string data = Path.Combine(swarm.Founder.StateFolder, "data");
        WriteSet(data, "one", "a");
        JsonElement two = default;
        await Until.HoldsAsync(
            async () => (two = (await swarm.JsonAsync("trigger", "list"))[1]).GetProperty("started").GetInt64() > 0,
            s_limit,
            "the second trigger has fired");
        string back = two.GetProperty("lastCampaign").GetString()!;
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(back, "scope")).State);
        Assert.Contains("'one' may be in a circle", (await swarm.RunAsync("status")).AssertSuccess().Output);

        // What a step has made gets a new time where it is published, so it fires even with the same content.
        foreach ((string name, string next) in new[] { ("one", "two"), ("two", "one") })
        {
            (await swarm.RunAsync(
                "trigger", "update", name, template, "--fixed-paths", "--", $"scope://{next}", "copy")).AssertSuccess();
        }

        File.WriteAllText($"{data}/one/a", "stays the same");
        await Until.HoldsAsync(
            async () => await swarm.RunAsync("status", "--output", "json") is { ExitCode: not 0 } status
                && status.Output.Contains("is in a circle", StringComparison.Ordinal),
            s_limit,
            "the circle is a problem");
    }

    private static void WriteSet(string folder, string name, params string[] files)
    {
        string set = Directory.CreateDirectory(Path.Combine(folder, name)).FullName;
        Array.ForEach(files, file => File.WriteAllText(Path.Combine(set, file), file));
    }

    private static Task WaitForCountsAsync(TestSwarm swarm, int count, params string[] keys) => Until.HoldsAsync(
        async () => (await swarm.JsonAsync("trigger", "list"))[0] is var trigger
            && keys.All(key => trigger.GetProperty(key).GetRawText() == $"{count}"),
        s_limit,
        $"the trigger has {count} for {string.Join(", ", keys)}");

    private static async Task WaitForCampaignAsync(TestSwarm swarm, string name, int number)
    {
        JsonElement trigger = default;
        await Until.HoldsAsync(
            async () => (trigger = (await swarm.JsonAsync("trigger", "list"))[0]).GetProperty("started").GetInt64()
                >= number,
            s_limit,
            $"{name} has started {number} campaigns");
        string id = trigger.GetProperty("lastCampaign").GetString()!;
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "scope")).State);
    }
}
