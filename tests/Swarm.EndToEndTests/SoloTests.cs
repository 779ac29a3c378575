using System.Text.Json;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The user's commands against a single agent.</summary>
[Collection<CommandCollection>]
public sealed class SoloTests(SoloSwarm solo, ITestOutputHelper output) : IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    public void Dispose() => solo.WriteLogs(output);

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task The_campaign_of_the_readme_runs_from_its_file()
    {
        TestSwarm swarm = await solo.UseAsync();
        string file = Path.Combine(SwarmBinary.Repository, "campaigns", "hello", "campaign.cs");

        CommandResult run = await swarm.RunAsync("campaign", "run", file);
        run.AssertSuccess();
        Assert.Contains("Completed", run.Output, StringComparison.Ordinal);

        CommandResult get = await swarm.RunAsync("data", "get", "last/shout", swarm.Home.File("loud.txt"));
        get.AssertSuccess();
        Assert.Equal("HELLO, SWARM\n", File.ReadAllText(swarm.Home.File("loud.txt")));

        JsonElement plan = await swarm.JsonAsync("campaign", "plan", file);
        Assert.Equal(2, plan.GetProperty("waves").GetInt64());
        Assert.Single(await ListAsync(swarm), row => row.GetProperty("name").GetString() == "hello");
    }

    [RequiresTool("nats-server")]
    public async Task All_views_of_a_campaign_agree()
    {
        TestSwarm swarm = await solo.UseAsync();
        string id = await swarm.DispatchAsync(
            "solo", "views",
            "--bash", "make", "echo to-out; echo to-err >&2; echo made > made.txt", "--writes", "made.txt",
            "--bash", "use", "cat made.txt", "--reads", "make");
        CampaignJson facts = await swarm.WaitForEndAsync(id, "solo");
        Assert.Equal("Completed", facts.State);
        Assert.Equal("Completed", facts.StateOf("use"));
        Assert.Equal(1, facts.AttemptsOf("make"));

        JsonElement row = Assert.Single(await ListAsync(swarm), row => row.GetProperty("name").GetString() == "views");
        Assert.Equal(id, row.GetProperty("id").GetString());
        Assert.Equal(2, row.GetProperty("completed").GetInt64());

        CampaignWatcher watcher = swarm.Watch(id, "solo");
        (await watcher.WaitForExitAsync(s_limit)).AssertSuccess();
        Assert.Equal(Enumerable.Range(1, watcher.Changes.Count).Select(n => (long)n),
            watcher.Changes.Select(c => c.Number));

        CommandResult logs = (await swarm.RunAsync("activity", "logs", $"{id}/make")).AssertSuccess();
        Assert.Equal("to-out", logs.Output);
        Assert.Contains("to-err", logs.Error, StringComparison.Ordinal);
        Assert.Equal("made", (await swarm.RunAsync("activity", "logs", $"{id}/use")).AssertSuccess().Output);

        (await swarm.RunAsync("activity", "show", $"{id}/make")).AssertSuccess();
        JsonElement explained = await swarm.JsonAsync("activity", "explain", $"{id}/make");
        Assert.NotEmpty(explained.GetProperty("reasons").EnumerateArray());
        Assert.Contains(
            "solo", (await swarm.RunAsync("data", "locate", $"{id}/make")).AssertSuccess().Output,
            StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task A_file_that_is_put_comes_back_by_its_digest()
    {
        TestSwarm swarm = await solo.UseAsync();
        JsonElement receipt = await swarm.JsonAsync("data", "put", swarm.Home.File("in.txt", "precious"));
        string digest = receipt.GetProperty("sha256").GetString()!;
        Assert.Equal(8, receipt.GetProperty("sizeBytes").GetInt64());

        (await swarm.RunAsync("data", "get", digest, swarm.Home.File("out.txt"))).AssertSuccess();
        Assert.Equal("precious", File.ReadAllText(swarm.Home.File("out.txt")));
        (await swarm.RunAsync("data", "get", new string('0', 64), swarm.Home.File("none.txt"))).AssertRefused(4);
        Assert.False(File.Exists(swarm.Home.File("none.txt")));
    }

    [RequiresTool("nats-server")]
    public async Task The_same_body_under_the_same_id_is_one_run_and_another_body_is_refused()
    {
        TestSwarm swarm = await solo.UseAsync();
        string[] body = ["once", "--bash", "one", swarm.RecordExecution];
        (await swarm.TryDispatchAsync("solo", "fixed", body)).AssertSuccess();
        Assert.Equal("Completed", (await swarm.WaitForEndAsync("fixed", "solo")).State);
        (await swarm.TryDispatchAsync("solo", "fixed", body)).AssertSuccess();

        CommandResult other = await swarm.TryDispatchAsync("solo", "fixed", "once", "--noop", "other");
        other.AssertRefused(2, "fixed");
        Assert.Equal(["one 1 solo"], swarm.Executions());
        Assert.Single(await ListAsync(swarm), row => row.GetProperty("name").GetString() == "once");
    }

    [RequiresTool("nats-server")]
    public async Task An_option_that_the_plugin_lacks_is_refused_before_anything_runs()
    {
        TestSwarm swarm = await solo.UseAsync();

        CommandResult refused = await swarm.TryDispatchAsync(
            "solo", null, "typo", "--bash", "first", swarm.RecordExecution,
            "--bash", "last", "true", "--with", "qos=1");

        refused.AssertRefused(2, "activity 'last': it has no option 'qos'");
        Assert.Empty(swarm.Executions());
    }

    [RequiresTool("nats-server")]
    public async Task A_repeatable_activity_runs_once_unless_reuse_is_disabled()
    {
        TestSwarm swarm = await solo.UseAsync();
        string[] shape =
        [
            "--", "again", "--bash", "one", $"{swarm.RecordExecution}; echo 1 > x", "--writes", "x", "--repeatable",
            "true",
        ];

        // The program is already built, so this drops the arguments for 'dotnet run'. Later runs start it directly.
        string dotnet = swarm.Home.File("dotnet", $"""
            #!/bin/sh
            [ "$1" != exec ] || exec dotnet "$@"
            while [ "$1" != -- ]; do shift; done; shift
            exec {string.Join(' ', solo.Shape)} "$@"

            """);
        File.SetUnixFileMode(dotnet, UnixFileMode.UserRead | UnixFileMode.UserExecute);
        Directory.CreateDirectory(swarm.Home.File("for-dotnet"));
        swarm.Home.File("for-dotnet/global.json", "{}");
        string file = swarm.Home.File("for-dotnet/shape.cs", "");
        (await RunAsync()).AssertSuccess();
        (await RunAsync()).AssertSuccess();
        Assert.Single(swarm.Executions());

        (await RunAsync("--no-reuse")).AssertSuccess();
        Assert.Equal(2, swarm.Executions().Count);

        async Task<CommandResult> RunAsync(params string[] flags)
        {
            await using ChildProgram run = swarm.Home.Start(
                ["campaign", "run", file, "--agent", "solo", .. flags, .. shape],
                new KeyValuePair<string, string?>("DOTNET_HOST_PATH", dotnet));
            return await run.WaitAsync(s_limit);
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_canceled_campaign_ends_its_programs()
    {
        TestSwarm swarm = await solo.UseAsync();
        string id = await swarm.DispatchAsync(
            "solo", "stop", "--bash", "long", $"{swarm.RecordExecution}; {swarm.WaitFor("never")}", "--noop", "later",
            "--after", "long");
        CampaignWatcher watcher = swarm.Watch(id, "solo");
        await swarm.WaitForRunsAsync("long", 1);
        (await swarm.RunAsync("campaign", "cancel", id)).AssertSuccess();
        Assert.Equal(5, (await watcher.WaitForExitAsync(s_limit)).ExitCode);

        HashSet<int> daemons =
        [
            swarm.Founder.ProcessId, swarm.Founder.BrokerProcessId,
            .. Processes.Naming(Path.Combine(swarm.Founder.StateFolder, "keepers")),
        ];
        await Until.HoldsAsync(
            () => swarm.Home.ProcessIds().All(daemons.Contains), s_limit,
                "the program of the canceled activity is gone");
    }

    [RequiresTool("nats-server")]
    public async Task A_deadline_ends_an_activity_and_gives_its_own_exit_code()
    {
        TestSwarm swarm = await solo.UseAsync();
        string id = await swarm.DispatchAsync(
            "solo", "late", "--bash", "slow", swarm.WaitFor("never"), "--within", "0.5");
        CampaignWatcher watcher = swarm.Watch(id, "solo");
        Assert.Equal(6, (await watcher.WaitForExitAsync(s_limit)).ExitCode);
        Assert.Equal("TimedOut", (await swarm.WaitForEndAsync(id, "solo")).CodeOf("slow"));
    }

    [RequiresTool("nats-server")]
    public async Task Outputs_are_found_by_metadata_that_the_lineage_hides_as_a_possible_secret()
    {
        TestSwarm swarm = await solo.UseAsync();
        string id = await swarm.DispatchAsync(
            "solo", "orbit",
            "--bash", "up", "echo 1 > x", "--writes", "x", "--metadata", "pass", "ascending",
            "--bash", "down", "echo 2 > x", "--writes", "x", "--metadata", "pass", "descending");
        await swarm.WaitForEndAsync(id, "solo");

        JsonElement found = await swarm.JsonAsync("data", "ls", id, "--where", "pass=ascending");
        JsonElement lineage = await swarm.JsonAsync("data", "lineage", $"{id}/up");
        CommandResult vague = await swarm.RunAsync("data", "ls", id, "--where", "url=https://example.org/?scene=1");

        Assert.Equal("up", Assert.Single(found.EnumerateArray()).GetProperty("activity").GetString());
        Assert.DoesNotContain("ascending", lineage.GetRawText(), StringComparison.Ordinal);
        Assert.Contains("compared without its secret parts", vague.Error, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server")]
    public async Task Unknown_campaigns_and_uncompilable_programs_are_reported()
    {
        TestSwarm swarm = await solo.UseAsync();
        (await swarm.RunAsync("campaign", "show", "none")).AssertRefused(Sdk.ExitCode.NotFound, "campaign");
        (await swarm.RunAsync("campaign", "watch", "none")).AssertRefused(Sdk.ExitCode.NotFound, "campaign");
        (await swarm.RunAsync("campaign", "cancel", "none")).AssertRefused(Sdk.ExitCode.NotFound, "campaign");
        (await swarm.RunAsync("activity", "explain", "none/act")).AssertRefused(Sdk.ExitCode.NotFound, "campaign");
        string file = swarm.Home.File("broken.cs", "this is no C#;\n");
        CommandResult broken = await swarm.RunAsync("campaign", "run", file);
        Assert.Equal(Sdk.ExitCode.Usage, broken.ExitCode);
        Assert.Contains("error CS", broken.Output + broken.Error, StringComparison.Ordinal);
    }

    private static async Task<JsonElement[]> ListAsync(TestSwarm swarm) =>
        [.. (await swarm.JsonAsync("campaign", "list")).EnumerateArray()];
}
