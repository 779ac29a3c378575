using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Fault 7: the host of the founder and its broker loses power during a campaign.</summary>
[Trait("Tier", "Full")]
public sealed class PowerCutTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const int Tasks = 60;

    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(60);

    [Fact]
    [Trait("User", "Root")]
    public async Task Fault_7_acknowledged_work_survives_a_power_cut_and_the_campaigns_complete()
    {
        Skips.For(LoopDiskRequirements.GetSkipReason());
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await using LoopDisk disk = await LoopDisk.CreateAsync(sizeMiB: 200, swarm.Home.Folder);
        string[] place = ["--state", Path.Combine(disk.Path, "a")];
        await swarm.AddAsync("a", place);
        await swarm.AddAsync("b");
        await swarm.AddAsync("c");
        await swarm.WaitForCommonViewAsync("a", "b", "c");

        string relay = await DispatchRelayAsync(swarm);
        await swarm.WaitForRunsAsync("gate", 1);
        string tasks = await DispatchTasksAsync(swarm);
        await swarm.WaitUntilKnownAsync(tasks, "b");
        CampaignWatcher watcher = swarm.Watch(tasks, "b");
        await Until.HoldsAsync(() => Ends(watcher).Count >= Tasks / 6, s_limit, "some of the tasks have ended");

        // One is acknowledged, and the others are in flight during the power cut.
        Task<string>[] submissions = [.. Enumerable.Range(0, 4).Select(number => swarm.DispatchAsync(
            number % 2 == 0 ? "b" : "c", $"late{number}", "--bash", "one", swarm.RecordExecution))];
        await Task.WhenAny(submissions);
        IReadOnlyList<ChangeJson> finished = Ends(watcher);
        await CutAsync(swarm.Founder, disk);
        Assert.InRange(finished.Count, 1, Tasks - 1);
        await swarm.Founder.StartAsync(place);
        swarm.Open("go");
        foreach (string id in (string[])[relay, tasks, .. await Task.WhenAll(submissions)])
        {
            CampaignJson facts = await swarm.WaitForEndAsync(id, "a");
            Assert.True(facts.State == "Completed", $"{id} is {facts.State}: {facts.RootCause}");
        }

        CampaignWatcher history = swarm.Watch(tasks, "c");
        (await history.WaitForExitAsync(s_limit)).AssertSuccess();
        Assert.Equal(Tasks, Ends(history).Count);
        Assert.Equal(Tasks, Ends(history).Select(change => change.Activity).Distinct().Count());
        Assert.Subset(Ends(history).ToHashSet(), finished.ToHashSet());
    }

    private static IReadOnlyList<ChangeJson> Ends(CampaignWatcher watcher) =>
        [.. watcher.Changes.Where(change => change.Activity is not null && change.State == "Completed")];

    // Agent b needs a's output only after the cut.
    private static Task<string> DispatchRelayAsync(TestSwarm swarm) => swarm.DispatchAsync(
        "a", "relay",
        "--bash", "make", "seq 100000 > made.txt", "--writes", "made.txt", "--on", "a",
        "--bash", "gate", $"{swarm.RecordExecution}; {swarm.WaitFor("go")}", "--after", "make", "--on", "c",
        "--bash", "use", "[ $(wc -l < made.txt) = 100000 ]", "--reads", "make", "--after", "gate", "--on", "b");

    // The last one cannot end before the cut, however late that comes.
    private static Task<string> DispatchTasksAsync(TestSwarm swarm) => swarm.DispatchAsync(
        "a",
        [
            "tasks",
            .. Enumerable.Range(0, Tasks - 1).SelectMany(number =>
                new[] { "--bash", $"t{number}", $"{swarm.RecordExecution}; sleep 0.5" }),
            "--bash", "held", $"{swarm.RecordExecution}; {swarm.WaitFor("go")}", "--on", "b",
        ]);

    // The writers are stopped first, because a host without power sees no disk errors.
    private static async Task CutAsync(TestAgent victim, LoopDisk disk)
    {
        Signals.Stop(victim.BrokerProcessId);
        Signals.Stop(victim.ProcessId);
        disk.CutPower();
        await Processes.EndAsync(disk.Path);
        await disk.RestorePowerAsync();
    }
}
