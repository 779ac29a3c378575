using System.Diagnostics;
using System.Globalization;
using Swarm.Agent.Configuration;
using Swarm.Agent.Execution.Cgroups;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;

namespace Swarm.IntegrationTests.Execution;

public sealed class LimitTests : IAsyncLifetime
{
    // The limit is set just after the start; a write that began earlier is only caught by its output size.
    private const string AwaitLimit =
        "i=0; while [ $(ulimit -f) = unlimited ] && [ $i -lt 20000 ]; do i=$((i + 1)); done; ";

    private const long MebiByte = 1 << 20;

    // tail holds everything because its reader stops. The reader exits if the kernel killed only tail.
    private const string Greedy =
        "head -c 400M /dev/zero | tail -c 400M | { test $(head -c 1 | wc -c) = 0 || sleep 300; }";

    private readonly TestNet _net = TestNet.Create();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Theory]
    [InlineData(MemoryLimits.Auto)]
    [InlineData(MemoryLimits.Watch)]
    public async Task A_program_over_its_memory_request_is_killed_with_a_hint(MemoryLimits limits)
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { MemoryLimits = limits });
        ActivityOutcome.Failed failed = await site.Fail(Orders.Single(
            Orders.Sh("greedy", Greedy) with { Resources = new Resources(1000, 100 * MebiByte) }));

        Assert.Equal(ErrorCode.OutOfMemory, failed.Code);
        Assert.Contains("request more with .Needs(memory:", failed.Message, StringComparison.Ordinal);
    }

    [RequiresTool("python3")]
    [Trait("Tier", "Full")]
    public async Task Polling_counts_shared_memory_but_not_a_mapped_file()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { MemoryLimits = MemoryLimits.Watch });

        // /tmp may be a tmpfs, whose files are shared memory.
        await site.Succeed(Mapping("f.fileno()", 1));
        Assert.Equal(ErrorCode.OutOfMemory, (await site.Fail(Mapping("-1", 300))).Code);

        static RunOrder Mapping(string descriptor, int seconds) => Orders.Single(Orders.Sh("map", $"""
            python3 -c 'import mmap, tempfile, time
            f = tempfile.TemporaryFile(dir="/var/tmp"); f.truncate(150 << 20)
            m = mmap.mmap({descriptor}, 150 << 20); m[::4096]; time.sleep({seconds})'
            """) with { Resources = new Resources(1000, 60 * MebiByte) });
    }

    [Theory]
    [InlineData("\nPss: 90 kB\nPss_Anon: 7 kB\nPss_Shmem: 2 kB\nLazyFree: 3 kB", "", 6)]
    [InlineData("\nPss: 90 kB", "\nVmRSS:\t 99 kB\nRssAnon:\t 8 kB\nRssShmem:\t 2 kB", 10)]
    [InlineData("\nPss: 5 kB", "\nVmRSS:\t 99 kB\nRssAnon:\t 8 kB\nRssShmem:\t 2 kB", 5)]
    [InlineData("", "\nVmRSS:\t 99 kB", 99)]
    [InlineData("", "", 0)]
    public void Memory_is_counted_from_the_fields_that_the_kernel_has(string rollup, string status, long kibibytes) =>
        Assert.Equal(kibibytes << 10, UnreclaimableMemory.In(rollup, status));

    [Fact]
    public async Task Memory_shared_after_a_fork_counts_once()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { MemoryLimits = MemoryLimits.Watch });
        const string Line =
            "v=$(head -c 60M /dev/zero | tr '\\0' x); for i in 1 2 3 4 5 6; do (sleep 2; :) & done; wait";
        await site.Succeed(Orders.Single(
            Orders.Sh("fork", Line) with { Resources = new Resources(1000, 300 * MebiByte) }));
    }

    [Fact]
    public async Task A_program_within_its_limit_succeeds_after_another_was_killed()
    {
        TestSite site = _net.Add("alpha");
        string line = "head -c 200M /dev/zero | tail -c 200M | wc -c > n";
        await site.Fail(Orders.Single(
            Orders.Sh("small", line, "n") with { Resources = new Resources(1000, 50 * MebiByte) }));

        await site.Succeed(Orders.Single(
            Orders.Sh("large", line, "n") with { Resources = new Resources(1000, 600 * MebiByte) }));
    }

    [Fact]
    public async Task Resource_usage_is_recorded_for_failed_programs()
    {
        TickedTime time = new();
        _net.ProgramTime = time;
        TestSite site = _net.Add("alpha");
        string held = Path.Combine(site.Root, "held");
        Task<ActivityOutcome.Failed> failed = site.Fail(Orders.Single(Orders.Sh(
            "use",
            $"head -c 300M /dev/zero | tail -c 300M | (head -c 1; : > {held}; while [ -e {held} ]; do sleep 0.1; done; "
                + "cat) > /dev/null; head -c 10M /dev/zero > x; exit 3")));

        // Memory is sampled, so tail holds it until a sample has been taken.
        await TempFolder.WaitForFileAsync(held);
        time.Tick();
        File.Delete(held);

        ProgramUsage usage = (await failed).Figures.Usage;
        Assert.InRange(usage.CpuMicros, 10_000, 60_000_000);
        Assert.InRange(usage.PeakMemoryBytes, 300 * MebiByte, 400 * MebiByte);
        Assert.InRange(usage.ReadBytes, 300 * MebiByte, 2000 * MebiByte);
        Assert.InRange(usage.WrittenBytes, 300 * MebiByte, 2000 * MebiByte);
    }

    [RequiresTool("bwrap")]
    [Trait("Tier", "Full")]
    public async Task The_usage_of_a_sandboxed_map_covers_the_elements_that_run_together()
    {
        TickedTime time = new();
        _net.ProgramTime = time;
        TestSite site = _net.Add("alpha");
        const string Line = "head -c 50M /dev/zero | tail -c 50M | "
            + "(head -c 1; : > held{index}; until [ -e go ]; do sleep 0.1; done) > /dev/null";
        RunOrder order = Orders.Single(
            Orders.Spec("map", ["sh", "-c", Line], null, ("count", "2"), ("at-once", "2"), ("sandbox", "yes")) with
            {
                Resources = new Resources(2000),
            });
        string work = Path.Combine(site.Folders.Run(order.Activity, order.Attempt), "view", "make");
        Task<ActivityOutcome> run = site.Start(order);
        await Until.HoldsAsync(
            () => Directory.Exists(work) && Directory.GetFiles(work, "held?").Length == 2, TimeSpan.FromMinutes(1),
            "both elements hold their memory");

        time.Tick();
        File.WriteAllText(Path.Combine(work, "go"), "");

        ProgramUsage usage = Assert.IsType<ActivityOutcome.Succeeded>(await run).Figures.Usage;
        Assert.InRange(usage.PeakMemoryBytes, 100 * MebiByte, 200 * MebiByte);
        Assert.InRange(usage.ReadBytes, 100 * MebiByte, 400 * MebiByte);
    }

    // Every attempt that ends reaps zombies, and conmon may exit before its own attempt waits for it.
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_usage_of_conmon_is_known_although_another_attempt_reaps_it(bool isSampled)
    {
        TestSite site = _net.Add("alpha");
        string file = Path.Combine(site.Root, "keeper");
        using ConmonProcess keeper = new(file);
        string line = $"echo $$ > {file}.new; mv {file}.new {file}; until [ -e {file}.go ]; do sleep 0.05; done; "
            + "head -c 50M /dev/zero | tail -c 50M > /dev/null";
        using Process parent = Process.Start("sh", ["-c", $"setsid sh -c '{line}' &"]);
        await parent.WaitForExitAsync();
        await TempFolder.WaitForFileAsync(file);
        if (isSampled)
        {
            ConmonProcess.CheckAll();
        }

        File.WriteAllText($"{file}.go", "");
        await Testbed.Until.HoldsAsync(
            () => ProcessStat.Read(int.Parse(File.ReadAllText(file), CultureInfo.InvariantCulture))
                is not { IsGone: false },
            TimeSpan.FromMinutes(2),
            "the process has ended");

        await site.Succeed(Orders.Single(Orders.Sh("other", "true")));

        ProgramUsage usage = await keeper.WaitAsync(TimeProvider.System);
        Assert.InRange(usage.PeakMemoryBytes, 50 * MebiByte, 500 * MebiByte);

        // Only root can open the counters of a zombie.
        if (isSampled || Environment.IsPrivilegedProcess)
        {
            Assert.InRange(usage.ReadBytes, 100 * MebiByte, 200 * MebiByte);
        }
    }

    [Theory]
    [InlineData(0)]
    [InlineData(100 * MebiByte)]
    public async Task A_daemon_does_not_outlive_the_attempt(long memory)
    {
        TestSite site = _net.Add("alpha");
        RunOrder order = Orders.Single(Orders.Sh(
            "fork",
            "setsid sh -c 'setsid sleep 300 & echo $! > pid.new; mv pid.new pid; exec sleep 300' > /dev/null 2>&1 & "
                + "while ! test -f pid; do sleep 0.05; done",
            "pid") with
        {
            Resources = new Resources(1000, memory),
        });
        await site.Succeed(order);
        string text = site.Read($"campaigns/{order.Activity.Campaign}/fork/pid");

        // Zombies do not count.
        Assert.True(ProcessStat.Read(int.Parse(text, CultureInfo.InvariantCulture)) is null or { IsDead: true });
    }

    [Theory]
    [InlineData(AwaitLimit + "head -c 20M /dev/zero > x", ErrorCode.Signal, "SIGXFSZ")]
    [InlineData("head -c 6M /dev/zero > x; cp x y", ErrorCode.OutputRejected, "it produced 12582912 bytes")]
    public async Task Outputs_above_the_size_limit_fail_the_attempt(string line, ErrorCode code, string why)
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { MaxOutputBytes = 10 * MebiByte });
        ActivityOutcome.Failed failed = await site.Fail(Orders.Single(new ActivitySpec
        {
            Name = "write",
            Plugin = "shell",
            Arguments = [$"mkdir d; cd d; {line}; code=$?; test $code -lt 128 || kill -$((code - 128)) $$; exit $code"],
            Options = new Dictionary<string, string> { ["shell"] = "/bin/sh" },
            Outputs = [DataRef.Parse("d")],
        }));

        Assert.Equal(code, failed.Code);
        Assert.Contains(why, failed.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_pinned_program_sees_only_its_own_cores()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { PinCores = true });
        RunOrder order = Orders.Single(Orders.Sh("count", "nproc > n", "n"));
        await site.Succeed(order);

        Assert.Equal("1\n", site.Read($"campaigns/{order.Activity.Campaign}/count/n"));
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task A_flood_on_standard_output_is_truncated_and_the_program_continues()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { MaxLogBytes = MebiByte });
        RunOrder order = Orders.Single(Orders.Sh("flood", "head -c 5GB /dev/zero; echo > done", "done"));
        await site.Succeed(order);

        Assert.InRange(
            new FileInfo(site.Folders.OutputLog(order.Activity, order.Attempt)).Length, MebiByte, MebiByte + 100);
    }

    /// <summary>A clock on which a timer that starts idle, as the sampler's does, fires only on a tick.</summary>
    private sealed class TickedTime : TimeProvider
    {
        private readonly List<Action> _ticks = [];

        public override ITimer CreateTimer(TimerCallback callback, object? state, TimeSpan dueTime, TimeSpan period)
        {
            if (dueTime != Timeout.InfiniteTimeSpan)
            {
                return base.CreateTimer(callback, state, dueTime, period);
            }

            _ticks.Add(() => callback(state));
            return base.CreateTimer(_ => { }, null, dueTime, period);
        }

        internal void Tick() => _ticks.ForEach(tick => tick());
    }
}
