using Swarm.Agent.Configuration;
using Swarm.Agent.Platform;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Movers;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Swarm.Plugins;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Plugins;

/// <summary>Scripts and maps on the real Parsl. Starting it takes seconds, so each test checks much.</summary>
[Trait("Tier", "Full")]
public sealed class ParslPluginTests : IAsyncLifetime
{
    private const string Tool = "parsl-perf";

    private static readonly string s_bin = Path.GetDirectoryName(RequiresToolAttribute.Find(Tool)) ?? "/nowhere";
    private static readonly TimeSpan s_wait = TimeSpan.FromMinutes(2);

    private readonly TestNet _net = TestNet.Create();

    // Last on PATH, so that the plugin has to find the Python beside Parsl.
    public ParslPluginTests() => _net.Variables["PATH"] = $"/usr/bin:/bin:{s_bin}";

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [Fact]
    public async Task An_agent_without_Parsl_starts_no_Python_to_find_out()
    {
        using TempFolder tools = new();
        tools.Write("python3", $"#!/bin/sh\n: > {tools.Below("ran")}\n", executable: true);
        _net.Variables["PATH"] = tools.Path;

        PluginReport report = await _net.Add("alpha").Plugin("parsl").ReportAsync(CancellationToken.None);

        Assert.False(report.IsUsable);
        Assert.Contains("pip install parsl", Assert.Single(report.Findings), StringComparison.Ordinal);
        Assert.False(File.Exists(tools.Below("ran")));
    }

    [RequiresTool(Tool)]
    public async Task A_script_gets_a_worker_for_each_core_on_loopback_and_reports_progress()
    {
        TestSite site = _net.Add("alpha");
        Assert.StartsWith(
            "parsl 20",
            (await site.Plugin("parsl").ReportAsync(CancellationToken.None)).Version,
            StringComparison.Ordinal);
        site.Write("helper.py", "def square(i): return i * i");
        site.Write("sum.py", """
            import os, sys, parsl, psutil
            @parsl.python_app
            def square(i):
                import helper
                return helper.square(i)
            @parsl.bash_app
            def workers():
                return "echo $PARSL_WORKER_COUNT $OMP_NUM_THREADS"
            dfk = parsl.load()
            workers().result()
            total = sum(future.result() for future in [square(i) for i in range(10)])
            me = psutil.Process()
            listening = {one.laddr.ip.removeprefix("::ffff:") for process in [me, *me.children(True)]
                         for one in process.net_connections() if one.status == "LISTEN"}
            print(sys.argv[1:], total, listening, dfk.usage_tracker.tracking_level)
            open(os.environ["SEEN"]).readline()
            """);
        string seen = Path.Combine(site.Root, "seen");
        ToolDaemon.Run("mkfifo", seen);
        await using FileStream gate = new(seen, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, 0);
        RunOrder order = Orders.Single(
            Spec("parsl", ["alpha://sum.py", "a b"], "x").Reads("alpha://sum.py", "alpha://helper.py") with
            {
                Resources = new Resources(2000),
                Environment = new Dictionary<string, string> { ["SEEN"] = seen },
                StandardOutput = "x",
            });

        Task<OutputManifest> made = site.Succeed(order);
        await Until.HoldsAsync(
            () => made.IsCompleted
                || site.Seen.OfType<AgentInput.RunAdvanced>().Any(one => one.Report.Note == "100 %: 11 of 11 tasks"),
            s_wait,
            "it reports all tasks");
        gate.WriteByte((byte)'\n');
        await made;

        Assert.Equal("2 1\n['a b'] 285 {'127.0.0.1'} 0\n", Made(site, order));
        Assert.Empty(ProgramsOf(order));
    }

    [RequiresTool(Tool, "bwrap")]
    public async Task A_map_runs_in_a_sandbox_and_names_the_element_that_failed()
    {
        TestSite site = _net.Add("alpha", new ExecutionOptions { SandboxShows = [RealPrefix()] });
        string line = "test {n} != 7 || { echo no beam $SWARM_ELEMENT >&2; exit 3; }";

        ActivityOutcome.Failed failed = await site.Fail(Orders.Single(Spec(
            "parsl",
            ["sh", "-c", line],
            null,
            ("each", "n\n" + string.Join('\n', Enumerable.Range(1, 20))),
            ("python", $"{RealPrefix()}/bin/python3"),
            (CommonOptions.Sandbox, "yes"))));

        Assert.Equal("1 of 20 elements failed: 6 [n=7] (exit code 3: no beam 6)", failed.Message);
    }

    // The image has no bash, no ps and no user names.
    [RequiresTool(Tool, "apptainer")]
    public async Task A_script_runs_in_a_container_and_leaves_only_its_own_files()
    {
        using TempFolder folder = new();
        ExecutionOptions options = LocalApptainer.Options;
        TestSite site =
            _net.Add("alpha", options with { ContainerRun = [.. options.ContainerRun, "--bind", RealPrefix()] });
        string image = $"""
            mkdir -p r/lib; for name in pthread dl util rt m resolv; do
              cp -L /lib/$(uname -m)-linux-gnu/lib$name.so.? r/lib; done
            {PrivatePodman.SmallImage}
            """;
        await PrivatePodman.MakeAsync(folder, image, Path.Combine(site.Root, "image.tar"));
        site.Write("look.py", """
            import os, parsl
            from swarm_parsl import config
            with parsl.load(config):
                open("x", "w").write(str(parsl.python_app(os.path.exists)("/usr/bin/ps").result()))
            """);
        ActivitySpec spec = Spec(
            "parsl",
            ["alpha://look.py"],
            null,
            ("python", $"{RealPrefix()}/bin/python3"),
            (CommonOptions.Container, "alpha://image.tar"));
        RunOrder order = Orders.Single(spec.Reads("alpha://look.py", "alpha://image.tar") with
        {
            OutputPatterns = [new OutputPattern("x"), new OutputPattern(".parsl-*/*", IsOptional: true)],
        });

        OutputManifest made = await site.Succeed(order);

        Assert.Equal("x", Assert.Single(made.Files!).Path);
        Assert.Equal("False", Made(site, order));
    }

    [RequiresTool(Tool)]
    public async Task Canceling_ends_a_running_task_with_the_workers_and_the_interchange()
    {
        TestSite site = _net.Add("alpha");
        RunOrder order = Sleeper(site, null);
        Task<ActivityOutcome> end = site.Start(order);
        await Until.HoldsAsync(() => end.IsCompleted || site.Has("running"), s_wait, "the task runs");
        Assert.InRange(ProgramsOf(order).Count(), 3, 20);

        site.Runner.Cancel(order.Activity, order.Attempt, "no longer wanted");
        await site.WaitUntilIdleAsync();

        Assert.False(end.IsCompleted);
        Assert.Empty(ProgramsOf(order));
    }

    [RequiresTool(Tool)]
    public async Task The_time_limit_ends_the_script_and_what_it_started()
    {
        TestSite site = _net.Add("alpha");
        RunOrder order = Sleeper(site, TimeSpan.FromSeconds(2));

        Assert.Equal(ErrorCode.TimedOut, (await site.Fail(order)).Code);
        Assert.Empty(ProgramsOf(order));
    }

    [RequiresTool(Tool)]
    public async Task Stopping_the_agent_ends_a_running_task()
    {
        TestSite site = _net.Add("alpha");
        RunOrder order = Sleeper(site, null);
        Task<ActivityOutcome> end = site.Start(order);
        await Until.HoldsAsync(() => end.IsCompleted || site.Has("running"), s_wait, "the task runs");
        Assert.NotEmpty(ProgramsOf(order));

        _net.Sites.Clear();
        await site.DisposeAsync();

        Assert.Empty(ProgramsOf(order));
    }

    private static RunOrder Sleeper(TestSite site, TimeSpan? limit)
    {
        site.Write("sleep.py", """
            import sys, parsl
            parsl.load()
            parsl.bash_app(lambda note: f"touch {note}; sleep 300")(sys.argv[1]).result()
            """);
        return Orders.Single(
            Spec("parsl", ["alpha://sleep.py", $"{site.Root}/running"], null).Reads("alpha://sleep.py") with
            {
                TimeLimit = limit,
            });
    }

    private static string RealPrefix() => FileCalls.RealPath(Path.GetDirectoryName(s_bin)!)!;

    private static IEnumerable<int> ProgramsOf(RunOrder order) =>
        ProcessTable.WithVariable($"SWARM_CAMPAIGN={order.Activity.Campaign}");

    private static string Made(TestSite site, RunOrder order) =>
        site.Read($"campaigns/{order.Activity.Campaign}/make/x");
}
