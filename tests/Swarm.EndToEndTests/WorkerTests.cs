using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Workers as processes, with other variables and programs than their agent.</summary>
public sealed class WorkerTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Campaign = """
        var campaign = new Swarm.Sdk.Campaign("c");
        campaign.Step("a").Run("tool").Stdout("x").Repeatable();
        await campaign.DispatchAsync();
        """;

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_repeatable_result_is_reused_until_the_workers_program_changes()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        await using ChildProgram worker = await StartAsync(swarm);
        string runs = swarm.Home.File("runs");

        WriteTool(swarm, $"echo >> {runs}; echo one $SITE");
        Assert.Equal(["one here\n", "one here\n"], [await RunAsync("first"), await RunAsync("second")]);
        Assert.Single(File.ReadAllLines(runs));

        WriteTool(swarm, "echo two");
        Assert.Equal("two\n", await RunAsync("third"));
        WriteTool(swarm, "echo three");
        Assert.Equal("three\n", await RunAsync("resumed", "--resume", "last"));

        async Task<string> RunAsync(string results, params string[] flags)
        {
            string file = swarm.Home.File("c.cs", Campaign);
            (await swarm.RunAsync(["campaign", "run", file, "--results", results, .. flags])).AssertSuccess();
            return File.ReadAllText(swarm.Home.File($"{results}/a/x"));
        }
    }

    [RequiresTool("nats-server")]
    public async Task A_killed_worker_leaves_no_program_and_no_file_and_the_next_on_its_host_ends_the_wait()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        await using ChildProgram worker = await StartAsync(swarm);
        string pids = swarm.Home.File("pids");
        WriteTool(
            swarm, $"setsid sleep 600 & echo $! $$ > {pids}; exec env -i sh -c \"sleep 1; kill -9 $PPID; sleep 600\"");

        string id = await swarm.DispatchAsync("a", "c", "--bash", "a", "exec tool");

        await worker.WaitAsync(TimeSpan.FromMinutes(1));
        await Until.HoldsAsync(
            () => File.ReadAllText(pids).Trim().Split(' ').All(pid => !Directory.Exists($"/proc/{pid}/cwd"))
                && Directory.GetDirectories(swarm.Home.File("scratch")).Length == 0,
            TimeSpan.FromMinutes(1),
            "the clean-up");
        Assert.Contains("unreachable", $"{await swarm.JsonAsync("worker", "list")}");

        // The next worker gets a warning signal, as from a batch system, and passes it on.
        WriteTool(swarm, "trap 'exit 0' USR1; while kill -USR1 $PPID; do sleep 0.1; done");
        (await swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        await using ChildProgram next = StartWorker(swarm);
        await swarm.WaitForEndAsync(id, "a");
        string shown = $"{await swarm.JsonAsync("activity", "show", $"{id}/a")}";
        Assert.Contains("its process has ended", shown);
        Assert.Contains("it exited with 0 after the warning signal", shown);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task Programs_on_both_kinds_of_worker_start_once_through_a_restart_and_a_crash_of_their_agent()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        await using ChildProgram sharing = await StartAsync(swarm, "--cores", "3");
        await using ChildProgram copying = StartWorker(swarm, "--cores", "3", "--copy");
        await Until.HoldsAsync(
            async () => (await swarm.JsonAsync("worker", "list")).GetProperty("workers").GetArrayLength() == 2,
            TimeSpan.FromMinutes(1),
            "both workers");
        WriteTool(swarm, $"""
            echo before; {swarm.RecordExecution}; [ "$SWARM_ELEMENT" = 0 ] || {swarm.WaitFor("gate")}
            echo after; echo $SWARM_ATTEMPT >> x; {swarm.RecordExecution}
            """);
        string file = swarm.Home.File("c.cs", """
            var campaign = new Swarm.Sdk.Campaign("c");
            foreach (int i in new[] { 0, 1 })
            {
                campaign.Step($"one{i}").Bash("tool").Needs(cores: 2).Priority(1).Writes("x");
                campaign.Step($"map{i}").Run("tool").By("map").ForEach(3).Writes("x");
            }
            await campaign.DispatchAsync();
            """);
        await using ChildProgram run = swarm.Home.Start(["campaign", "run", file, "--results", "r", "--agent", "a"]);
        await UntilRecordedAsync(8);

        (await swarm.RunAsync("agent", "restart", "--agent", "a")).AssertSuccess();
        await swarm["a"].KillAsync();
        swarm.Open("gate");
        await UntilRecordedAsync(12);
        await swarm["a"].StartAsync();

        (await run.WaitAsync(TimeSpan.FromMinutes(1))).AssertSuccess();
        Assert.Equal(16, swarm.Executions().Count);
        foreach (int i in new[] { 0, 1 })
        {
            Assert.Equal("1\n", File.ReadAllText(swarm.Home.File($"r/one{i}/x")));
            Assert.Equal("1\n1\n1\n", File.ReadAllText(swarm.Home.File($"r/map{i}/x")));
            Assert.Equal("before\nafter", (await swarm.RunAsync("activity", "logs", $"c/one{i}")).Output.Trim());
        }

        Task UntilRecordedAsync(int lines) =>
            Until.HoldsAsync(() => swarm.Executions().Count >= lines, TimeSpan.FromMinutes(1), $"{lines} lines");
    }

    [RequiresTool("nats-server", "/usr/share/modules/init/bash")]
    [Trait("Tier", "Full")]
    public async Task A_script_gets_module_and_only_the_listed_variables_of_its_worker()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        Directory.CreateDirectory(swarm.Home.File("modules"));
        swarm.Home.File("modules/beam", "#%Module\nsetenv BEAM 7\n");
        string[] agent =
        [
            "env", "SWARM_WORKERS__ONLY=true", "MODULESHOME=/usr/share/modules",
            $"SWARM_EXECUTION__MODULES__PATHS__0={swarm.Home.File("modules")}",
        ];
        await swarm.AddAsync("a", new AgentLaunchOptions(agent, [], []));
        (await swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        await using ChildProgram worker = swarm.Home.Start(
            ["worker", "start", "--token-file", "token", "--scratch", "scratch", "--copy"],
            new KeyValuePair<string, string?>("SCRATCH", "/fast"),
            new KeyValuePair<string, string?>("UNLISTED", "seen"));

        string id = await swarm.DispatchAsync(
            "a", "c", "--bash", "a", "module load beam; echo $BEAM $SCRATCH ${UNLISTED-unset}");

        await swarm.WaitForEndAsync(id, "a");
        Assert.Equal("7 /fast unset", (await swarm.RunAsync("activity", "logs", $"{id}/a")).Output.Trim());
    }

    [RequiresTool("nats-server", "parsl-perf")]
    [Trait("Tier", "Full")]
    public async Task Parsl_runs_on_a_worker()
    {
        string path = $"/usr/bin:/bin:{Path.GetDirectoryName(RequiresToolAttribute.Find("parsl-perf"))}";
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output);
        await swarm.AddAsync("a", new AgentLaunchOptions(
            ["sh", "-c", "PATH=$PATH:$0 exec \"$@\"", path, "env", "SWARM_WORKERS__ONLY=true"], [], []));
        (await swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        await using ChildProgram worker = swarm.Home.Start(
            ["worker", "start", "--token-file", "token", "--scratch", "scratch"],
            new KeyValuePair<string, string?>("PATH", path));
        swarm.Home.File("flow.py", """
            import os, parsl
            parsl.load()
            print(parsl.python_app(abs)(-42).result(), "SWARM_WORKER" in os.environ)
            """);
        string file = swarm.Home.File("c.cs", """
            var campaign = new Swarm.Sdk.Campaign("c");
            campaign.Step("a").Python("flow.py").By("parsl").Stdout("x");
            await campaign.DispatchAsync();
            """);

        (await swarm.RunAsync("campaign", "run", file, "--results", "out")).AssertSuccess();

        Assert.Equal("42 True\n", File.ReadAllText(swarm.Home.File("out/a/x")));
    }

    private static void WriteTool(TestSwarm swarm, string line) => File.SetUnixFileMode(
        swarm.Home.File("tool", $"#!/bin/sh\n{line}\n"),
        UnixFileMode.UserRead | UnixFileMode.UserWrite | UnixFileMode.UserExecute);

    private static async Task<ChildProgram> StartAsync(TestSwarm swarm, params string[] flags)
    {
        await swarm.AddAsync("a", new AgentLaunchOptions(
            ["env", "SITE=here", "SWARM_WORKERS__ONLY=true", "SWARM_EXECUTION__PASSENVIRONMENT__0=SITE"], [], []));
        (await swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        return StartWorker(swarm, flags);
    }

    private static ChildProgram StartWorker(TestSwarm swarm, params string[] flags) => swarm.Home.Start(
        ["worker", "start", "--token-file", "token", "--scratch", "scratch", .. flags],
        new KeyValuePair<string, string?>("PATH", $"{swarm.Home.Folder}:/usr/bin:/bin"));
}
