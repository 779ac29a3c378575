using System.Text;
using Swarm.Model;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Hosts lose power, and with it the writes that they have not synced.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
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

    [Fact]
    [Trait("User", "Root")]
    public async Task What_cannot_be_made_again_survives_a_power_cut_of_all_hosts_at_each_of_its_holders()
    {
        Skips.For(LoopDiskRequirements.GetSkipReason());
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await using LoopDisk first = await LoopDisk.CreateAsync(sizeMiB: 4000, swarm.Home.File("first"));
        await using LoopDisk second = await LoopDisk.CreateAsync(sizeMiB: 4000, swarm.Home.File("second"));
        (string a, string b) = (Path.Combine(first.Path, "a"), Path.Combine(second.Path, "b"));

        // Each sync of a log would commit the journal of a file system that it shared with the data.
        await swarm.AddAsync("a", "--set", $"fabric.root={a}");
        await swarm.AddAsync("b", "--set", $"fabric.root={b}");
        await swarm.WaitForCommonViewAsync("a", "b");
        (await swarm.RunAsync("data", "copies", "2", "--agent", "a")).AssertSuccess();
        swarm.Home.File("c.cs", """
            using Swarm.Sdk;
            using static Swarm.Sdk.StepFile;
            var c = new Campaign("sample");
            var large = c.Step("large").Bash($"head -c 70000000 /dev/zero > {Out("image")}").On("a").Copies(1);
            await large.Output["image"].DownloadAsync();
            var raw = c.Step("raw").Bash($"seq 2 20000 > {Out("raw")}").On("a").Copies(1);
            await c.Transfer("archive", from: raw.Output, to: "b://archive").WaitAsync();
            var shot = c.Step("ablate").Bash($"seq 1 20000 > {Result("spectrum")}").On("a").AtMostOnce();
            foreach (string agent in new[] { "a", "b" })
            {
                c.Step("equal", agent).Bash($"seq 1 20000 > {Out("equal")}").On(agent).Copies(1).After(shot);
            }
            """);
        (await swarm.RunAsync("campaign", "run", "c.cs", "--id", "sample", "--agent", "a")).AssertSuccess();

        Signals.Stop(swarm["a"].ProcessId);
        Signals.Stop(swarm["b"].ProcessId);
        first.CutPower();
        second.CutPower();
        await swarm["a"].KillAsync();
        await swarm["b"].KillAsync();
        await first.RestorePowerAsync();
        await second.RestorePowerAsync();

        Assert.Equal(Lines(1), File.ReadAllBytes($"{a}/campaigns/sample/ablate/spectrum"));
        Assert.Equal(Lines(2), File.ReadAllBytes($"{b}/archive/raw"));
        foreach (string root in new[] { a, b })
        {
            Assert.NotEmpty(Directory.GetFiles($"{root}/.swarm/copies/sample"));
            foreach (byte[] content in new[] { Lines(1), Lines(2), new byte[70_000_000] })
            {
                string blob = Directory.GetFiles($"{root}/.swarm", $"{Digest.Of(content)}", SearchOption.AllDirectories)
                    .Single(path => !path.Contains("/uploads/", StringComparison.Ordinal));
                Assert.Equal(Digest.Of(content), Digest.Of(File.ReadAllBytes(blob)));
            }
        }

        static byte[] Lines(int from) =>
            Encoding.ASCII.GetBytes(string.Concat(Enumerable.Range(from, 20001 - from).Select(line => $"{line}\n")));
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
