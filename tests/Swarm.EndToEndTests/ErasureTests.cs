using Swarm.Sdk;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>What was deleted is in no file of any agent, apart from the untrimmed log.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class ErasureTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Marker = "MARKER";

    // The programs put the marker together, so that each kind of data has a name that is in no other.
    private const string Campaign = """"
        using Swarm.Sdk;
        using static Swarm.Sdk.StepFile;
        var c = new Campaign("study");
        string who = c.Parameter<string>("who", "A patient");
        var make = c.Step("make").Bash($"""
            : MARKERcommand {who}
            echo MARKER''stdout; echo MARKER''stderr >&2; echo MARKER''leftover > extra
            (echo MARKER''output; cat in.txt) > {Out("MARKERname.txt")}
            """).Reads("in.txt").On("a").Repeatable();
        c.Step("read").Bash($"cat {make} {make} > {Result("twice")}").On("b");
        c.Step("leave").Bash($"echo MARKER''undeclared > extra").On("b");
        c.Step("fail").Bash($"echo MARKER''half > half; echo MARKER''state > state; echo MARKER''error >&2; exit 3")
            .Checkpoint("state").Retry(1).On("b");
        c.Step("array").Run("sh", "-c", "echo MARKER''element | tee e{index}; false").By("map").ForEach(2).On("a");
        var large = c.Step("large").Call(text => string.Concat(Enumerable.Repeat("MARKER" + text, 5000)), "value");
        var small = c.Step("small").Call(text => text[..6] + "small", large.On("b")).On("a");
        c.Step("throw").Call(text => text.Length > 0 ? throw new Exception(text + "thrown") : 1, small).On("a");
        await c.DispatchAsync();
        """";

    [RequiresTool("nats-server")]
    public async Task A_deleted_campaign_and_a_removed_upload_leave_nothing_behind()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a");
        await swarm.AddAsync("b");
        await swarm.JsonAsync("data", "copies", "2");
        swarm.Home.File("in.txt", $"{Marker}bundled\n{new string('x', 200_000)}");
        string upload = (await swarm.JsonAsync("data", "put", swarm.Home.File("cohort.csv", $"{Marker}upload")))
            .GetProperty("sha256").GetString()!;
        (await swarm.RunAsync("data", "get", upload, "fetched", "--agent", "b")).AssertSuccess();
        CommandResult run = await swarm.Home.RunAsync(
            "campaign", "run", swarm.Home.File("c.cs", Campaign), "--id", "study", "--agent", "a", "--", "--who",
            $"{Marker}parameter");
        Assert.True(run.ExitCode == ExitCode.Failed, run.Error);
        string[] kinds =
            ["bundled", "upload", "stdout", "stderr", "output", "name", "half", "state", "error", "element", "value"];
        await Assert.AllAsync(kinds, async kind => Assert.NotEmpty(await FindAsync(Marker + kind, swarm)));
        await swarm.JsonAsync("pool", "snapshot");

        await swarm.JsonAsync("campaign", "delete", "study");
        await swarm.JsonAsync("data", "gc");
        Assert.NotEmpty(await FindAsync($"{Marker}upload", swarm));
        (await swarm.RunAsync("data", "rm", upload, "--agent", "b")).AssertSuccess();

        Assert.Empty(await FindAsync(Marker, swarm));

        // Content may be compressed, so there must be none at all.
        Assert.Empty(swarm.Agents.SelectMany(
            agent => Directory.GetFiles($"{agent.StateFolder}/data/.swarm/content", "*", SearchOption.AllDirectories)));
    }

    // The agents lock some files against .NET. The pattern also matches UTF-16, which assemblies have.
    private static async Task<string[]> FindAsync(string text, TestSwarm swarm)
    {
        string[] folders = [.. swarm.Agents.Select(agent => agent.StateFolder)];
        string pattern = string.Join(@"\x00?", text.ToCharArray());
        await using ChildProgram grep = ChildProgram.Start(
            ["/usr/bin/env", "LC_ALL=C", "grep", "-rlaP", "--exclude-dir=SWARM_LOG_*", pattern, .. folders], []);
        CommandResult found = await grep.WaitAsync(TestHome.CommandTimeout);
        return
        [
            .. found.Output.Split('\n', StringSplitOptions.RemoveEmptyEntries),
            .. folders.SelectMany(folder => Directory.GetFiles(folder, $"*{text}*", SearchOption.AllDirectories)),
        ];
    }
}
