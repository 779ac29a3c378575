using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The commands that warn before they delete, and ask at a terminal.</summary>
[Trait("Tier", "Full")]
public sealed class DeletionPromptTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server", "tmux")]
    public async Task A_new_retention_says_what_it_deletes()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        await swarm.WaitForEndAsync(await swarm.DispatchAsync("a", "old", "--bash", "one", "true"), "a");
        string[] set = ["campaign", "retention", "--max-age", "1s"];
        await Until.HoldsAsync(
            async () => (await swarm.JsonAsync([.. set, "--dry-run"])).GetProperty("expired").GetInt32() == 1,
            TestHome.CommandTimeout,
            "the campaign is old enough");

        Assert.Equal(1, await AnswerAsync(swarm, set, "Enter"));
        Assert.Equal(130, await AnswerAsync(swarm, set, "C-c"));
        Assert.Equal("off", (await swarm.JsonAsync("campaign", "retention")).GetProperty("retention").GetString());

        CommandResult script = (await swarm.RunAsync(set)).AssertSuccess();
        Assert.Contains("deletes 1 campaign", script.Error, StringComparison.Ordinal);
    }

    [RequiresTool("nats-server", "tmux")]
    public async Task Deleting_a_campaign_that_a_trigger_uses_warns()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        string program = swarm.Home.File("model.cs", """
            using Swarm.Sdk;
            Campaign campaign = new(args[0]);
            _ = args[0] == "training" ? campaign.Step("train").Bash("echo 1 > model").Writes("model")
                : campaign.Step("use").Bash("true").Reads(Campaign.OutputOf("training", "train", "model"));
            await campaign.DispatchAsync();
            """);
        await CompileAsync("campaign", "run", program, "--id", "training", "--", "training");
        await swarm.WaitForEndAsync("training", "a");
        await CompileAsync("trigger", "add", "daily", program, "--cron", "@daily", "--", "use");
        string[] delete = ["campaign", "delete", "training"];

        Assert.Contains("a trigger", (await swarm.RunAsync([.. delete, "--dry-run"])).Error, StringComparison.Ordinal);
        Assert.Contains("a trigger", (await swarm.RunAsync(delete)).AssertSuccess().Error, StringComparison.Ordinal);
        Assert.Contains("deleted", (await swarm.RunAsync(delete)).Error, StringComparison.Ordinal);

        async Task CompileAsync(params string[] command)
        {
            await using ChildProgram run = swarm.Home.Start(command, TestPrograms.BuildVariables);
            (await run.WaitAsync(TimeSpan.FromMinutes(3))).AssertSuccess();
        }
    }

    private static async Task<int> AnswerAsync(TestSwarm swarm, string[] command, params string[] keys)
    {
        await using TestTerminal terminal = await TestTerminal.StartSwarmAsync(swarm.Home, command);
        await terminal.WaitForTextAsync("Continue?");
        await terminal.PressAsync(keys);
        return await terminal.WaitForExitAsync();
    }
}
