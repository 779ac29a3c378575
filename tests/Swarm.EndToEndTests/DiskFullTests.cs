using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Fault 7, without the power cut: agents survive full disks.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class DiskFullTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const int DataAtRisk = 74;
    private const int DiskFull = 302;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    [RequiresTool("nats-server", "mount", AsRoot = true)]
    [Trait("User", "Root")]
    public async Task Fault_7_a_full_output_disk_fails_the_attempt_and_the_agent_continues()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        await using TinyDisk disk = await TinyDisk.MountAsync(swarm.Home.File("tiny"), 16);
        await swarm.AddAsync("b", "--set", $"fabric.root={disk.Folder}", "--set", "aliases.0=small");
        await swarm.WaitForCommonViewAsync("a", "b");

        string full = await swarm.DispatchAsync(
            "a", "full", "--bash", "big", "head -c 64M /dev/zero > big", "--writes", "big", "--on", "small");
        CampaignJson failed = await swarm.WaitForEndAsync(full, "a");
        Assert.Equal("Failed", failed.State);
        Assert.Contains("No space left", failed.RootCause, StringComparison.Ordinal);
        Assert.False(swarm["b"].HasExited);

        string small = await swarm.DispatchAsync(
            "a", "small", "--bash", "bit", "echo bit > bit", "--writes", "bit", "--on", "small");
        CampaignJson after = await swarm.WaitForEndAsync(small, "a");
        Assert.True(after.State == "Completed", $"{after.State}: {after.RootCause}");
    }

    [RequiresTool("nats-server", "mount", AsRoot = true)]
    [Trait("User", "Root")]
    public async Task Fault_7_an_attempt_that_fills_a_disk_is_retried_elsewhere()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        await using TinyDisk disk = await TinyDisk.MountAsync(swarm.Home.File("tiny"), 16);
        await swarm.AddAsync("b", "--set", $"fabric.root={disk.Folder}", "--set", "tags.0=maker");
        await swarm.AddAsync("c", "--set", "tags.0=maker");
        await swarm.WaitForCommonViewAsync("a", "b", "c");

        // The other agent is drained until the small disk is full.
        (await swarm.RunAsync("agent", "drain", "c")).AssertSuccess();

        string id = await swarm.DispatchAsync(
            "a", "moves on",
            "--bash", "big", $"{swarm.RecordExecution}; head -c 64M /dev/zero > big", "--writes", "big", "--on",
            "tag:maker",
            "--bash", "use", "[ $(wc -c < big) = 67108864 ]", "--reads", "big", "--on", "a");
        await swarm.Watch(id, "a").WaitForChangeAsync(
            change => (change.Activity, change.Attempt, change.Code) == ("big", 1, DiskFull),
            s_limit,
            "the first attempt fails for want of space");
        (await swarm.RunAsync("agent", "drain", "c", "--resume")).AssertSuccess();
        CampaignJson facts = await swarm.WaitForEndAsync(id, "a");
        Assert.True(facts.State == "Completed", $"{facts.State}: {facts.RootCause}");
        Assert.Equal(["big 1 b", "big 2 c"], swarm.Executions());

        Assert.False(swarm["b"].HasExited);
        Assert.False(Directory.Exists(Path.Combine(disk.Folder, "campaigns", id)), "a part of an output is shown");
        string small = await swarm.DispatchAsync("a", "small", "--bash", "bit", swarm.RecordExecution, "--on", "b");
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(small, "a")).State);
    }

    [Fact]
    [Trait("User", "Root")]
    public async Task Fault_7_a_full_log_refuses_submissions_and_recovers_when_space_is_freed()
    {
        Skips.For(LoopDiskRequirements.GetSkipReason());
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await using LoopDisk disk = await LoopDisk.CreateAsync(sizeMiB: 64, swarm.Home.Folder);
        await swarm.AddAsync("a", "--state", Path.Combine(disk.Path, "a"));
        await swarm.AddAsync("b");
        await swarm.WaitForCommonViewAsync("a", "b");
        string id = await swarm.DispatchAsync(
            "a", "waits",
            "--bash", "work", $"{swarm.RecordExecution}; {swarm.WaitFor("go")}; {swarm.RecordExecution}", "--on", "b",
            "--bash", "next", swarm.RecordExecution, "--after", "work");
        await swarm.WaitForRunsAsync("work", 1);

        // The first filling only makes the log release its ballast.
        string filler = "";
        await Until.HoldsAsync(
            () =>
            {
                filler = Fill(disk.Path, leaveMiB: 4);
                return swarm.Founder.Log.Any(line => line.Contains("the log is rejecting new entries"));
            },
            TestHome.CommandTimeout,
            "the log has stopped");
        swarm.Open("go");
        await swarm.WaitForRunsAsync("work", 2);
        foreach (string agent in new[] { "a", "b" })
        {
            (await swarm.TryDispatchAsync(agent, "late", "late", "--bash", "one", swarm.RecordExecution))
                .AssertRefused(DataAtRisk, "the pool is full", "once space is freed");
            (await swarm.Home.RunAsync("agent", "status", agent)).AssertSuccess();
        }

        Assert.Equal(id, Assert.Single((await swarm.JsonAsync("campaign", "list")).EnumerateArray())
            .GetProperty("id").GetString());
        File.Delete(filler);
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(id, "a")).State);
        Assert.Equal(["work 1 b", "work 1 b"], swarm.Executions().Take(2));
        (await swarm.TryDispatchAsync("b", "late", "late", "--bash", "one", swarm.RecordExecution)).AssertSuccess();
        Assert.Equal("Completed", (await swarm.WaitForEndAsync("late", "a")).State);
    }

    private static string Fill(string folder, int leaveMiB)
    {
        string filler = Path.Combine(folder, "filler");
        using FileStream file = new(filler, FileMode.Append);
        byte[] chunk = new byte[1 << 20];
        while (new DriveInfo(folder).AvailableFreeSpace > (long)leaveMiB << 20)
        {
            file.Write(chunk);
            file.Flush(flushToDisk: true);
        }

        return filler;
    }
}
