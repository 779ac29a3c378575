using System.Diagnostics;
using System.Net;
using System.Net.Sockets;
using Swarm.Core.Messages;
using Swarm.IntegrationTests.Broker;
using Swarm.IntegrationTests.Execution;
using Swarm.IntegrationTests.Movers;
using Swarm.IntegrationTests.Staging;
using Swarm.Model;
using Xunit;
using static Swarm.IntegrationTests.Staging.Orders;

namespace Swarm.IntegrationTests.Plugins;

[Trait("Tier", "Full")]
public sealed class FlowPluginTests : IAsyncLifetime
{
    // The interpreter that has Debian's packages; another may come first on PATH.
    private static readonly (string, string) s_python = ("python", "/usr/bin/python3");

    private readonly TestNet _net = TestNet.Create();
    private readonly TestSite _site;

    public FlowPluginTests() => _site = _net.Add("alpha");

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync() => await _net.DisposeAsync();

    [RequiresTool("python3")]
    public async Task A_python_script_gets_its_arguments_and_its_requirements_are_checked()
    {
        _site.Write("say.py", "import sys; open('x', 'w').write(' '.join(sys.argv[1:]))");
        RunOrder order = Orders.Single(Spec("python", ["alpha://say.py", "a", "b c"], "x").Reads("alpha://say.py"));
        await _site.Succeed(order);
        Assert.Equal("a b c", Made(order, "x"));

        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(
            Spec("python", ["alpha://say.py"], "x", ("requires", "no-such-package>=2")).Reads("alpha://say.py")));
        Assert.Equal(ErrorCode.CannotStart, failed.Code);
        Assert.Contains("lacks no-such-package>=2 (not installed); install it there, or name another environment",
            failed.Message, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("beam>=1.20,<2", "")]
    [InlineData("beam >= 1.20, < 2, beam==1.26.*", "")]
    [InlineData("beam[fast]~=1.20 beam", "")]
    [InlineData("beam!=1.26.4", "beam!=1.26.4 (there is 1.26.4)")]
    [InlineData("beam>1.3,<1.26,other", "beam>1.3,<1.26 (there is 1.26.4), other (not installed)")]
    public async Task Versions_are_compared_with_and_without_the_packaging_module(string requires, string lacks)
    {
        Skips.For(RequiresToolAttribute.GetSkipReason(s_python.Item2));
        _site.Write("say.py", "open('x', 'w')");
        string packages = Path.GetDirectoryName(_site.WriteOutside("bare/packaging.py", "raise ImportError"))!;
        string beam = "beam-1.26.4.dist-info/METADATA";
        _site.WriteOutside($"bare/{beam}", "Name: beam\nVersion: 1.26.4\n");
        string usual = Path.GetDirectoryName(Path.GetDirectoryName(
            _site.WriteOutside($"usual/{beam}", "Name: beam\nVersion: 1.26.4\n")))!;
        foreach (string path in new[] { packages, usual })
        {
            RunOrder order = Orders.Single(
                Spec("python", ["alpha://say.py"], "x", s_python, ("requires", requires)).Reads("alpha://say.py") with
                {
                    Environment = new Dictionary<string, string> { ["PYTHONPATH"] = path },
                });
            ActivityOutcome outcome = await _site.Start(order);

            Assert.Equal(lacks.Length == 0, outcome is ActivityOutcome.Succeeded);
            Assert.Contains(lacks, $"{outcome}", StringComparison.Ordinal);
        }
    }

    [RequiresTool("/usr/lib/python3/dist-packages/distributed/__init__.py")]
    public async Task A_script_finds_its_dask_cluster_with_a_worker_for_each_core()
    {
        _site.Write("sum.py", """
            import os
            from distributed import Client
            if __name__ == "__main__":
                with Client() as client:
                    client.wait_for_workers(2, timeout=60)
                    squares = client.map(lambda i: i * i, range(100))
                    open("x", "w").write(str(sum(client.gather(squares))))
                    open(os.environ["SEEN"]).readline()
            """);
        RunOrder order = await RunUntilProgressAsync(
            Spec("dask", ["alpha://sum.py"], "x", s_python).Reads("alpha://sum.py") with
            {
                Resources = new Resources(2000),
            },
            "100 %: 100 of 100 tasks on 2 workers");

        Assert.Equal("328350", Made(order, "x"));
    }

    // Each process has its own sandbox, and they share a private network.
    [RequiresTool("/usr/lib/python3/dist-packages/distributed/__init__.py", "bwrap", "nsenter")]
    public async Task A_sandboxed_dask_cluster_reaches_itself_but_not_the_host()
    {
        using TcpListener host = new(IPAddress.Loopback, 0);
        host.Start();
        _site.Write("sum.py", """
            import os, socket
            from distributed import Client
            def call(port):
                return socket.socket().connect_ex(("127.0.0.1", port))
            if __name__ == "__main__":
                with Client() as client:
                    client.wait_for_workers(2, timeout=60)
                    total = sum(client.gather(client.map(lambda i: i * i, range(100))))
                    refused = client.submit(call, int(os.environ["HOST_PORT"])).result() != 0
                    open("x", "w").write(f"{total} {refused}")
            """);
        string port = $"{((IPEndPoint)host.LocalEndpoint).Port}";
        RunOrder order = Orders.Single(
            Spec("dask", ["alpha://sum.py"], "x", s_python, (CommonOptions.Sandbox, "yes")).Reads("alpha://sum.py") with
            {
                Resources = new Resources(2000),
                Environment = new Dictionary<string, string> { ["HOST_PORT"] = port },
            });
        await _site.Succeed(order);

        Assert.Equal("328350 True", Made(order, "x"));
    }

    [RequiresTool("/usr/lib/python3/dist-packages/distributed/__init__.py", "bwrap", "nsenter")]
    public async Task A_sandbox_does_not_reach_a_dask_cluster_outside_and_the_message_says_what_to_do()
    {
        ActivityOutcome.Failed failed = await _site.Fail(Orders.Single(Spec(
            "dask", ["sh"], null, ("count", "1"), ("scheduler", "tcp://127.0.0.1:1"), (CommonOptions.Sandbox, "yes"))));

        Assert.Equal(ErrorCode.CannotStart, failed.Code);
        Assert.Contains("remove the option scheduler", failed.Message, StringComparison.Ordinal);
    }

    [RequiresTool("/usr/lib/python3/dist-packages/distributed/__init__.py")]
    public async Task An_existing_dask_cluster_is_used_reports_progress_and_keeps_running()
    {
        string note = _site.WriteOutside("dask/none", "") + "-there";
        string python = s_python.Item2;
        ProcessStartInfo start = new(python, ["-c", """
            import os, sys
            from distributed import LocalCluster
            if __name__ == "__main__":
                with LocalCluster(n_workers=1, threads_per_worker=1, dashboard_address="127.0.0.1:0") as cluster:
                    open(sys.argv[1] + ".new", "w").write(cluster.scheduler_address)
                    os.rename(sys.argv[1] + ".new", sys.argv[1])
                    sys.stdin.read()
            """, note])
        { RedirectStandardInput = true };
        using Process cluster = Process.Start(start)!;
        await TempFolder.WaitForFileAsync(note);
        string address = await File.ReadAllTextAsync(note);
        _site.Write("ask.py", """
            import os, sys
            from distributed import Client
            with Client() as client:
                ones = client.map(bool, range(1, 1 + int(sys.argv[1])))
                open("x", "w").write(f"{client.scheduler.address} {sum(client.gather(ones))}")
                open(os.environ["SEEN"]).readline()
            """);

        // The second run finds the cluster unchanged.
        foreach (int tasks in (int[])[5, 3])
        {
            RunOrder order = await RunUntilProgressAsync(
                Spec("dask", ["alpha://ask.py", $"{tasks}"], "x", s_python, ("scheduler", address))
                    .Reads("alpha://ask.py"),
                $"100 %: {tasks} of {tasks} tasks on 1 workers");
            Assert.Equal($"{address} {tasks}", Made(order, "x"));
        }

        cluster.StandardInput.Close();
        await cluster.WaitForExitAsync();
        Assert.Equal(0, cluster.ExitCode);
    }

    [RequiresTool("/usr/lib/python3/dist-packages/distributed/__init__.py")]
    public async Task A_map_runs_on_dask_unchanged()
    {
        string line = "test {n} != 7 || { echo no beam >&2; exit 3; }; mkdir -p out; echo $SWARM_ELEMENT > out/{n}";
        (string, string) each = ("each", "n\n" + string.Join('\n', Enumerable.Range(0, 20)));
        ActivityOutcome.Failed failed = await _site.Fail(
            Orders.Single(
                Spec("dask", ["sh", "-c", line], "out", each, ("tries", "2"), ("continue", "yes"), s_python)));

        Assert.Equal("1 of 20 elements failed: 7 [n=7] (exit code 3: no beam)", failed.Message);
    }

    [RequiresTool("/usr/lib/python3/dist-packages/distributed/__init__.py")]
    public async Task A_map_on_dask_runs_in_the_environment_that_was_named()
    {
        string venv = Path.GetDirectoryName(_site.WriteOutside("venv/none", ""))!;
        string[] command = ["sh", "-c", "echo $VIRTUAL_ENV ${PATH%%:*} $SWARM_ACTIVITY > x"];
        RunOrder order = Orders.Single(Spec("dask", command, "x", ("count", "1"), ("venv", venv), s_python));
        await _site.Succeed(order);

        Assert.Equal($"{venv} {venv}/bin make\n", Made(order, "x"));
    }

    [RequiresTool("/usr/lib/python3/dist-packages/distributed/__init__.py")]
    public async Task An_element_whose_dask_worker_is_killed_does_not_run_again_beside_its_files()
    {
        string line = "echo row >> x; [ -e died ] || { touch died; kill -9 $PPID; }";

        ActivityOutcome.Failed failed =
            await _site.Fail(Orders.Single(Spec("dask", ["sh", "-c", line], "x", ("count", "1"), s_python)));

        Assert.Contains("its worker was lost", failed.Message);
    }

    [RequiresTool("/usr/lib/python3/dist-packages/distributed/__init__.py")]
    public async Task A_dask_worker_that_is_killed_is_replaced_and_its_task_runs_again()
    {
        _site.Write("die.py", """
            import os, signal
            from distributed import Client
            def once(path):
                if not os.path.exists(path):
                    open(path, "w").close()
                    os.kill(os.getpid(), signal.SIGKILL)
                return 42
            if __name__ == "__main__":
                with Client() as client:
                    open("x", "w").write(str(client.submit(once, os.path.abspath("died")).result()))
            """);
        RunOrder order = Orders.Single(Spec("dask", ["alpha://die.py"], "x", s_python).Reads("alpha://die.py"));
        await _site.Succeed(order);

        Assert.Equal("42", Made(order, "x"));
    }

    [RequiresTool("snakemake")]
    public async Task A_snakemake_workflow_is_one_activity()
    {
        _site.Write("Snakefile", """
            rule all:
                input: "y"
            rule one:
                output: "x"
                shell: "echo 1 > {output}"
            rule two:
                input: "x"
                output: "y"
                shell: "cat {input} {input} > {output}"
            """);
        RunOrder order = Orders.Single(Spec("snakemake", ["alpha://Snakefile"], "y").Reads("alpha://Snakefile"));
        await _site.Succeed(order);

        Assert.Equal("1\n1\n", Made(order, "y"));
    }

    [RequiresTool("snakemake")]
    [Trait("Tier", "Full")]
    public async Task Snakemake_knows_the_memory_limit_beside_targets_and_other_resources()
    {
        _site.Write("Snakefile", """
            rule other:
                shell: "false"
            rule one:
                output: "x"
                resources: mem_mb=8000, gpu=2
                shell: "printf '{resources.mem_mb} {resources.gpu}' > x"
            """);
        foreach ((string arguments, string seen) in new[] { ("x", "500 2"), ("x --resources gpu=1", "500 1") })
        {
            ActivitySpec spec =
                Spec("snakemake", ["alpha://Snakefile", .. arguments.Split(' ')], "x").Reads("alpha://Snakefile");
            RunOrder order = Orders.Single(spec with { Resources = new Resources(1000, 500 << 20) });
            await _site.Succeed(order);
            Assert.Equal(seen, Made(order, "x"));
        }
    }

    [RequiresTool("cwltool")]
    public async Task A_cwl_tool_is_one_activity()
    {
        _site.Write("echo.cwl", """
            cwlVersion: v1.2
            class: CommandLineTool
            baseCommand: echo
            stdout: said
            inputs:
              word: {type: string, inputBinding: {position: 1}}
            outputs:
              said: {type: stdout}
            """);
        RunOrder order = Orders.Single(
            Spec("cwltool", ["alpha://echo.cwl", "--word", "beam"], "said").Reads("alpha://echo.cwl"));
        await _site.Succeed(order);

        Assert.Equal("beam\n", Made(order, "said"));
    }

    // Each step holds a lock folder for a moment, so a second one beside it would fail.
    [RequiresTool("cwltool")]
    public async Task Cwl_steps_share_the_cores_and_the_memory_of_the_activity()
    {
        _site.Write("steps.cwl", Scatter(
            $"mkdir {_site.Root}/lock && sleep 0.3 && rmdir {_site.Root}/lock && echo $0 $1 >> {_site.Root}/seen",
            "coresMin: $(inputs.cores), ramMin: $(inputs.ram)"));

        await _site.Succeed(Steps(new Resources(1000), "cores: 1, ram: 10"));
        await _site.Succeed(Steps(new Resources(2000, 1L << 30), "cores: 1, ram: 600"));
        await _site.Succeed(Steps(new Resources(2000, 1L << 30), "cores: 4096, ram: 1000000"));

        Assert.Equal("1 10\n1 10\n1 600\n1 600\n2 1024\n2 1024\n", _site.Read("seen"));
    }

    // One step opens a pipe for writing and the other for reading, which takes both at once.
    [RequiresTool("cwltool")]
    public async Task Cwl_steps_that_fit_run_in_parallel()
    {
        string pipe = Path.Combine(_site.Root, "pipe");
        _site.Write("steps.cwl", Scatter(
            $"if mkdir {pipe}.first; then echo met > {pipe}; else cat {pipe} > {_site.Root}/seen; fi", "ramMin: 10"));
        ToolDaemon.Run("mkfifo", pipe);

        await _site.Succeed(Steps(new Resources(2000), "cores: 1, ram: 10"));

        Assert.Equal("met\n", _site.Read("seen"));
    }

    private static string Scatter(string line, string resources) => $$"""
        cwlVersion: v1.2
        class: Workflow
        requirements: {ScatterFeatureRequirement: {} }
        inputs: {items: "int[]", cores: int, ram: int}
        outputs: []
        steps:
          each:
            scatter: item
            in: {item: items, cores: cores, ram: ram}
            out: []
            run:
              class: CommandLineTool
              requirements: {ResourceRequirement: { {{resources}} } }
              baseCommand: [sh, -c, '{{line}}']
              arguments: [$(runtime.cores), $(runtime.ram)]
              inputs: {item: int, cores: int, ram: int}
              outputs: []
        """;

    private RunOrder Steps(Resources needs, string inputs)
    {
        string job = $"{Guid.NewGuid():n}.yml";
        _site.Write(job, $"{{items: [1, 2], {inputs}}}");
        string[] files = ["alpha://steps.cwl", $"alpha://{job}"];
        return Orders.Single(Spec("cwltool", files, null).Reads(files) with
        {
            Resources = needs,
            TimeLimit = TimeSpan.FromMinutes(2),
        });
    }

    private string Made(RunOrder order, string path) => _site.Read($"campaigns/{order.Activity.Campaign}/make/{path}");

    // The script waits at its end for a line from the pipe that SEEN names.
    private async Task<RunOrder> RunUntilProgressAsync(ActivitySpec script, string progress)
    {
        string seen = Path.Combine(_site.Root, Path.GetRandomFileName());
        ToolDaemon.Run("mkfifo", seen);
        await using FileStream gate = new(
            seen, FileMode.Open, FileAccess.ReadWrite, FileShare.ReadWrite, bufferSize: 0);
        RunOrder order = Orders.Single(
            script with { Environment = new Dictionary<string, string> { ["SEEN"] = seen } });
        Task<OutputManifest> made = _site.Succeed(order);
        await Until.HoldsAsync(
            () => made.IsCompleted
                || _site.Seen.OfType<AgentInput.RunAdvanced>().Any(one => one.Report.Note == progress),
            TimeSpan.FromSeconds(90),
            $"it tells '{progress}'");
        gate.WriteByte((byte)'\n');
        await made;
        return order;
    }
}
