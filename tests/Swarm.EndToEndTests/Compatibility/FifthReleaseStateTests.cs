using System.Text.Json;
using Swarm.EndToEndTests.Steering;
using Xunit;
using static Swarm.EndToEndTests.Compatibility.CommonFixtureChecks;
using static Swarm.EndToEndTests.Compatibility.ReleasedState;

namespace Swarm.EndToEndTests.Compatibility;

/// <summary>Today's agent and SDK continue the programs that were in mid-loop when the host of 0.5.0 died.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class FifthReleaseStateTests(TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task Its_programs_values_single_starts_and_trigger_continue_and_the_upgrade_takes_a_snapshot()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        ReleasedFixture.ExtractTo("v5", swarm.Home.Folder);
        string state = swarm.Home.File("scope");
        await IssueNewCertificateAsync(state, swarm.Home.File("issuer"));
        int snapshots = File.ReadAllLines(Path.Combine(state, "checkpoints")).Length;
        await swarm.AddWithFlagsAsync("scope", ["--state", state, "--set", "cores=4"]);

        await Until.HoldsAsync(
            () => File.ReadAllLines(Path.Combine(state, "checkpoints")).Length > snapshots,
            TestHome.CommandTimeout,
            "the activation of today's protocol has taken a snapshot");
        await AssertAsReleasedAsync(swarm, "*", "programs/expected");
        await ContinueLoopsAsync(swarm);
        await ContinueShotsAsync(swarm);
        await ContinueValuesAsync(swarm);
        await ContinueTriggerAsync(swarm, state);
    }

    private static async Task ContinueLoopsAsync(TestSwarm swarm)
    {
        string[] run = ["campaign", "run", "programs/loop/loop.cs", "--id", "attached", "--", "attached"];
        (await Programs.FinishAsync(swarm.Home, run)).AssertSuccess();
        foreach (string id in new[] { "attached", "detached" })
        {
            CampaignJson ended = await swarm.WaitForEndAsync(id, "scope");
            Assert.Equal("Completed", ended.State);
            Assert.Equal([1, 1, 2, 1], Enumerable.Range(1, 4).Select(round => ended.AttemptsOf($"measure-{round}")));
            Assert.Equal("26\n", await FetchAsync(swarm, $"{id}/report/total.txt"));
        }
    }

    private static async Task ContinueShotsAsync(TestSwarm swarm)
    {
        (await swarm.RunAsync("activity", "approve", "shots/review")).AssertSuccess();

        CampaignJson ended = await swarm.WaitForEndAsync("shots", "scope");
        Assert.Equal("AlreadyStarted", ended.CodeOf("cut"));
        Assert.Equal(1, ended.AttemptsOf("done"));
        Assert.Equal("first\nlast\n", await FetchAsync(swarm, "shots/later/later.txt"));
    }

    // Today's program awaits the values. The release's functions read them as results and as captured variables.
    private static async Task ContinueValuesAsync(TestSwarm swarm)
    {
        string released = File.ReadAllText(swarm.Home.File("programs/values.txt"));
        (await swarm.RunAsync("activity", "approve", "values/review")).AssertSuccess();

        CommandResult run =
            await Programs.FinishAsync(swarm.Home, ["campaign", "run", "programs/values/values.cs", "--id", "values"]);

        Assert.True(released.Split('\n').Length > 100, "the release has printed each value");
        Assert.StartsWith(released + released + released, run.AssertSuccess().Output, StringComparison.Ordinal);
        Assert.Equal(1, (await swarm.WaitForEndAsync("values", "scope")).AttemptsOf("made"));
    }

    private static async Task ContinueTriggerAsync(TestSwarm swarm, string state)
    {
        JsonElement trigger = (await swarm.JsonAsync("trigger", "list"))[0];
        string first = trigger.GetProperty("lastCampaign").GetString()!;
        Assert.Equal("small\n", await FetchAsync(swarm, $"{first}/judge/verdict.txt"));

        // The release allowed a program's trigger ten years.
        if (trigger.GetProperty("state").GetString() != "expired")
        {
            File.Move(swarm.Home.File("frame", "a new frame\n"), Path.Combine(state, "data", "in", "new"));
            await swarm.Founder.WaitForLogAsync("trigger judge started campaign judge-2-");
            string second = (await swarm.JsonAsync("trigger", "list"))[0].GetProperty("lastCampaign").GetString()!;
            Assert.Equal("Completed", (await swarm.WaitForEndAsync(second, "scope")).State);
            Assert.Equal("large\n", await FetchAsync(swarm, $"{second}/judge/verdict.txt"));
        }
    }
}
