using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Work shares a small ext4 disk with the log, and leaves it its reserve.</summary>
[Trait("Tier", "Full")]
[Trait("User", "Root")]
[Trait("Run", "CI")]
public sealed class LogReserveTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const int DataAtRisk = 74;
    private const string LogStopped = "the log is rejecting new entries";

    // The log stops at about 55 MiB. The ballast and the free half of the reserve have 110 MiB each.
    private const int DiskMiB = 512;

    [Fact]
    public async Task Results_wait_for_space_and_go_on_when_a_campaign_is_deleted()
    {
        await using Host host = await Host.StartAsync(programs, output);
        TestSwarm swarm = host.Swarm;
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(await host.WriteAsync("old", 12), "a")).State);

        await host.WriteAsync("new", 16);

        await host.WaitForStatusAsync("disk space: ");
        (await swarm.RunAsync("data", "put", host.CreateUpload('x'))).AssertRefused(DataAtRisk, "the log's reserve");
        (await swarm.RunAsync("campaign", "delete", "old")).AssertSuccess();
        (await swarm.RunAsync("data", "gc")).AssertSuccess();
        Assert.Equal("Completed", (await swarm.WaitForEndAsync("new", "a")).State);
        Assert.DoesNotContain(swarm.Founder.Log, line => line.Contains(LogStopped, StringComparison.Ordinal));
    }

    [Fact]
    public async Task Uploads_through_another_agent_stop_before_the_reserve()
    {
        await using Host host = await Host.StartAsync(programs, output);
        TestSwarm swarm = host.Swarm;
        await swarm.AddAsync("b");
        await swarm.WaitForCommonViewAsync("a", "b");
        host.Fill("filler", leaveMiB: 160);

        (await swarm.Home.RunAsync("data", "put", host.CreateUpload('x'), "--agent", "b")).AssertSuccess();
        (await swarm.Home.RunAsync("data", "put", host.CreateUpload('y'), "--agent", "b"))
            .AssertRefused(DataAtRisk, "the log's reserve");
    }

    [Fact]
    public async Task A_step_that_keeps_writing_is_stopped_and_an_idle_one_goes_on()
    {
        await using Host host = await Host.StartAsync(programs, output);
        TestSwarm swarm = host.Swarm;
        string idle = await swarm.DispatchAsync(
            "a", "idle", "--bash", "idle", $"fallocate -l 60M x; {swarm.RecordExecution}; {swarm.WaitFor("go")}",
            "--writes", "x", "--cores", "0.1");
        await swarm.WaitForRunsAsync("idle", 1);

        await swarm.DispatchAsync(
            "a", "endless", "--bash", "endless", "while head -c 1M /dev/zero >> x; do sleep 0.01; done", "--writes",
            "x", "--cores", "0.1");

        await host.WaitForStatusAsync("that the log needs");
        swarm.Open("go");
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(idle, "a")).State);
        Assert.Equal(["idle 1 a"], swarm.Executions());
        Assert.DoesNotContain(swarm.Founder.Log, line => line.Contains(LogStopped, StringComparison.Ordinal));
    }

    [Fact]
    public async Task A_step_that_starts_at_most_once_stores_its_result_in_the_reserve()
    {
        await using Host host = await Host.StartAsync(programs, output);
        host.Swarm.Home.File("c.cs", """
            using static Swarm.Sdk.StepFile;
            var c = new Swarm.Sdk.Campaign("sample");
            c.Step("scan").Bash($"mkdir -p {Out("scan")}; cd scan; fallocate -l 260M big; seq 300 | split -l 1")
                .AtMostOnce();
            await c.DispatchAsync();
            """);

        (await host.Swarm.RunAsync("campaign", "run", "c.cs")).AssertSuccess();

        await host.WaitForStatusAsync("has 0 MiB of disk space left beside the log's reserve");
    }

    [Fact]
    public async Task The_remedies_of_the_status_work_on_a_disk_that_others_have_filled()
    {
        await using Host host = await Host.StartAsync(programs, output);
        TestSwarm swarm = host.Swarm;
        await swarm.WaitForEndAsync(await host.WriteAsync("first", 12), "a");
        await swarm.WaitForEndAsync(await host.WriteAsync("second", 1), "a");

        host.Fill("filler");

        await Until.HoldsAsync(() => host.FreeBytes > 64 << 20, TestHome.CommandTimeout, "the ballast is released");
        await host.WaitForStatusAsync("0 MiB of disk space left");
        await host.WaitForStatusAsync("free space there, for example with 'swarm campaign delete'");
        (await swarm.RunAsync("campaign", "delete", "second")).AssertSuccess();
        (await swarm.RunAsync("data", "gc")).AssertSuccess();

        string more = host.Fill("more");

        await swarm.Founder.WaitForLogAsync(LogStopped);
        await host.WaitForStatusAsync("MiB of other files from that disk");
        File.Delete(more);
        await Until.HoldsAsync(
            async () => (await swarm.RunAsync("campaign", "delete", "first")).ExitCode == 0,
            Replicas.Timeout,
            "the log takes the deletion");
        (await swarm.RunAsync("data", "gc")).AssertSuccess();
        Assert.Equal("Completed", (await swarm.WaitForEndAsync(await host.WriteAsync("third", 1), "a")).State);
    }

    /// <summary>One agent, with its state on a small disk.</summary>
    private sealed class Host(TestSwarm swarm, LoopDisk disk) : IAsyncDisposable
    {
        internal TestSwarm Swarm => swarm;

        internal long FreeBytes => new DriveInfo(disk.Path).AvailableFreeSpace;

        internal static async Task<Host> StartAsync(TestPrograms programs, ITestOutputHelper output)
        {
            Skips.For(LoopDiskRequirements.GetSkipReason());
            TestSwarm swarm = TestSwarm.Empty(programs, output);
            LoopDisk disk = await LoopDisk.CreateAsync(DiskMiB, swarm.Home.Folder);
            await swarm.AddAsync("a", "--state", Path.Combine(disk.Path, "a"));
            return new Host(swarm, disk);
        }

        /// <summary>Submits a campaign whose steps each leave a result of 10 MiB.</summary>
        internal async Task<string> WriteAsync(string name, int steps)
        {
            IEnumerable<string> shape = Enumerable.Range(0, steps).SelectMany(i => (string[])
                ["--bash", $"s{i}", $"echo {name} {i} > x{i}; fallocate -l 10M x{i}", "--writes", $"x{i}"]);
            (await swarm.TryDispatchAsync("a", name, [name, .. shape])).AssertSuccess();
            return name;
        }

        internal string CreateUpload(char content) => swarm.Home.File("upload", new string(content, 30 << 20));

        /// <summary>Takes nearly all the free space at once.</summary>
        internal string Fill(string name, int leaveMiB = 4)
        {
            string path = Path.Combine(disk.Path, name);
            long sizeBytes = FreeBytes - (leaveMiB << 20);
            File.OpenHandle(path, FileMode.CreateNew, FileAccess.Write, preallocationSize: sizeBytes).Dispose();
            return path;
        }

        internal Task WaitForStatusAsync(string text) => Until.HoldsAsync(
            async () => (await swarm.RunAsync("status")).Output.Contains(text, StringComparison.Ordinal),
            TestHome.CommandTimeout,
            $"the status says '{text}'");

        public async ValueTask DisposeAsync()
        {
            await swarm.Founder.KillHostAsync();
            await disk.DisposeAsync();
            await swarm.DisposeAsync();
        }
    }
}
