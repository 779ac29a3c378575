using System.IO.Compression;
using Swarm.EndToEndTests.Support;
using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>The functions of a campaign file give their values and failures.</summary>
[Trait("Tier", "Full")]
public sealed class FunctionTests(SoloSwarm solo, TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<SoloSwarm>, IClassFixture<TestPrograms>, IDisposable
{
    private const string Values = """
        using Swarm.Sdk;
        using static Swarm.Sdk.StepFile;

        var c = new Campaign("all");
        int offset = 1;
        var nine = c.Step("square").Call(Square, 3);
        var chain = c.Step("twice").Call(async x => await Task.FromResult(2 * x) + offset, nine);
        var many = c.Step("many").Map(Enumerable.Range(0, 258), Square);
        var shifted = c.Step("shifted").Map(many, x => $"{x + nine.Value},");
        var joined = c.Step("joined").Reduce(shifted, (a, b) => a + b);
        var count = c.Step("count").Call(all => all.Length, many);
        var list =
            c.Step("list").Call(n => Enumerable.Range(1, n + 2).Select(i => new double[i * 1000]).ToList(), nine);
        var lengths = c.Step("lengths").Map(list, array => $"{array.Length / 1000},");
        var text = c.Step("text").Reduce(lengths, (a, b) => a + b);
        var empty = c.Step("empty").Map(c.Step("nothing").Call(Array.Empty<int>), Square);
        double[] large = new double[100_000];
        large[^1] = double.NaN;
        var echo = c.Step("echo").Call(array => new Held(array, Write("model")), large);
        var read = c.Step("read").Call(held => File.ReadAllText(held.Model.FullName) + held.Array[^1], echo);
        var numbers = c.Step("make").Bash($"seq 3 > {Out("numbers")}").Output;
        var report = Result("report.txt");
        var write =
            c.Step("write").Call(() => File.WriteAllText(report.Path, File.ReadAllText(numbers.Path) + nine.Value));
        c.Step("check").Bash($"cat {chain} {write} {read} > {Result("checked.txt")}");
        c.Step("unused").Call(Square, 5);
        var lines = c.ForEachLine(
            "lines", numbers, (body, line) => body.Step("line").Call(int.Parse, line.Text).Activity).Output;
        var sum = c.Step("sum").Call(() => Directory.GetFiles(lines.Path, "*", SearchOption.AllDirectories).Sum(
            file => int.Parse(File.ReadAllText(file))));
        await c.DispatchAsync();
        var held = await echo;
        bool isJoined = await joined == string.Concat((await many).Select(x => $"{x + 9},"));
        Console.WriteLine($"= {await chain} {isJoined} {await count} {await text} {(await empty).Length}");
        Console.WriteLine($"= {string.Concat(await lengths)}");
        Console.WriteLine($"= {await read} {File.ReadAllText(held.Model.FullName)} {held.Array[^1]} {await sum}");

        static int Square(int x) => x * x;
        static FileInfo Write(string name)
        {
            File.WriteAllText(name, "weights");
            return new FileInfo(name);
        }

        record Held(double[] Array, FileInfo Model);
        """;

    private const string Failures = """
        using Swarm.Sdk;
        var c = new Campaign("failures");
        var fits = c.Step("fit").Map([1, 2], n => n < 2 ? n : throw new TimeoutException("the frame is dark"));
        var best = c.Step("best").Call(all => all.Max(), fits);
        var crash = c.Step("crash").Call(() => { Environment.FailFast("gone"); return 0; });
        var slow = c.Step("slow").Call(() => new SemaphoreSlim(0).Wait(-1)).Within(TimeSpan.FromSeconds(1));
        var fine = c.Step("fine").Map(Enumerable.Range(0, 20), n =>
        {
            Console.WriteLine($"item {n}");
            return Environment.ProcessId;
        });
        await c.DispatchAsync();
        foreach (Task task in new Task[] { best.GetAsync(), crash.GetAsync(), slow.GetAsync() })
        {
            await task.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var failure = (FunctionException)task.Exception!.InnerException!;
            Console.WriteLine($"= {failure.Activity} {failure.Code} {failure.TypeName} {failure.Location}");
        }

        Console.WriteLine($"= warm {(await fine).Distinct().Count() < 20}");
        await best;
        """;

    public void Dispose() => solo.WriteLogs(output);

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task Calls_maps_reductions_and_files_give_their_values()
    {
        const string Lengths = "1,2,3,4,5,6,7,8,9,10,11,";
        await using TestHome home = new();

        CommandResult result = await RunAsync(home, Values, "--local", "--results", "out");

        result.AssertSuccess();
        Assert.Equal([$"= 19 True 258 {Lengths} 0", $"= {Lengths}", "= weightsNaN weights NaN 6"], LinesOf(result));
        Assert.Equal("25\n", File.ReadAllText(home.File("out/unused/value.json")));
        Assert.DoesNotContain("CS4014", result.Error);
        Assert.Equal("19\n1\n2\n3\n9\"weightsNaN\"\n", File.ReadAllText(home.File("out/checked.txt")));
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task An_exception_a_crash_or_a_timeout_costs_only_its_call()
    {
        const string Thrown = "System.TimeoutException in c.cs:3: the frame is dark";
        TestSwarm swarm = await solo.UseAsync();

        CommandResult result = await RunAsync(swarm.Home, Failures);

        Assert.Equal(1, result.ExitCode);
        Assert.Equal(
            ["= fit-2 ExitCode System.TimeoutException c.cs:3", "= crash Signal", "= slow TimedOut", "= warm True"],
            LinesOf(result));
        Assert.Contains($"'best' did not run, because 'fit-2' failed: {Thrown}", result.Error);
        Assert.Contains(Thrown, result.Output);
        Assert.Matches("SIGABRT.*\n.*Process terminated.\\s+gone", result.Output);
        Assert.Contains(Thrown, (await swarm.RunAsync("campaign", "analyze", "last")).Output);
        Assert.Equal("item 7", (await swarm.RunAsync("activity", "logs", "fine-7")).Output);
        Assert.DoesNotContain("\"json\"", (await swarm.RunAsync("activity", "show", "fine-7")).Output);
        CommandResult repeated = await swarm.RunAsync("activity", "debug", "fit-2", "--run");
        Assert.Equal((1, true), (repeated.ExitCode, repeated.Error.Contains(Thrown)));
    }

    [RequiresTool("nats-server")]
    public async Task A_host_serves_one_campaign_and_reuse_follows_the_code_and_the_arguments()
    {
        const string Campaign = """
            var c = new Swarm.Sdk.Campaign("reuse");
            var hosts = c.Step("host").Map(c.Parameter<int[]>("n", "the items"), n => Environment.ProcessId);
            await c.DispatchAsync();
            Console.WriteLine($"= {string.Join(' ', await hosts)}");
            """;
        TestSwarm swarm = await solo.UseAsync();
        async Task<string[]> HostsAsync(string text, params string[] flags) =>
            LinesOf(await RunAsync(swarm.Home, text, flags))[0].Split(' ')[1..];

        string[] first = await HostsAsync(Campaign, "--n", "1");
        string[] added = await HostsAsync(Campaign, "--resume", "--n", "2", "--n", "1");
        string[] edited = await HostsAsync(Campaign.Replace("n => ", "n => -"), "--resume", "--n", "1");

        Assert.Equal(first[0], added[1]);
        Assert.NotEqual(first[0], added[0]);
        Assert.StartsWith("-", edited[0]);
    }

    [RequiresTool("nats-server")]
    public async Task A_process_keeps_its_model_until_another_program_starts_but_not_its_garbage()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");

        (await RunAsync(swarm.Home, """
            var c = new Swarm.Sdk.Campaign("memory");
            var big = c.Step("big").Call(() => { var all = new byte[500 << 20]; Array.Fill(all, (byte)1); return 1; });
            var small = c.Step("small").Call(n => n + 1, big);
            var load = c.Step("load").Call(n => Model.Weights.Value.Length, small);
            var use = c.Step("use").Call(n => Environment.ProcessId, load);
            c.Step("other").Bash($"while [ -e /proc/$(cat {use})/cwd ]; do sleep 0.01; done")
                .Within(TimeSpan.FromSeconds(5));
            await c.DispatchAsync();
            static class Model
            {
                public static readonly Lazy<long[]> Weights = new(() => [.. Enumerable.Repeat(1L, 25_000_000)]);
            }
            """)).AssertSuccess();

        Assert.InRange(await PeakOfAsync("big"), 500 << 20, 700 << 20);
        Assert.InRange(await PeakOfAsync("small"), 1, 128 << 20);
        Assert.InRange(await PeakOfAsync("use"), 190 << 20, 400 << 20);

        async Task<long> PeakOfAsync(string name) =>
            (await swarm.JsonAsync("activity", "show", $"memory/{name}")).GetProperty("peakMemoryBytes").GetInt64();
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task Calls_of_one_activity_see_neither_the_files_nor_the_changes_of_the_others()
    {
        await using TestHome home = new();

        CommandResult result = await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("apart");
            var files = c.Step("make").Map(Enumerable.Range(1, 10), i => Sh($"echo {i} > m"));
            var merged = c.Step("merge").Reduce(files, (a, b) => Sh($"mkdir -p d/e; chmod a-w d; cat {a} {b} > m"));
            var computed = c.Step("zeros").Call(() => new double[5000]);
            var seen = c.Step("see").Map(Enumerable.Range(0, 258), i =>
            {
                File.AppendAllText("notes", "x");
                File.Copy("notes", $"{merged.Value}.index");
                computed.Value[^1]++;
                string state = $"{0.5}{Environment.GetEnvironmentVariable("MODE")}";
                Thread.CurrentThread.CurrentCulture = new("") { NumberFormat = { NumberDecimalSeparator = "," } };
                Environment.SetEnvironmentVariable("MODE", "set");
                return $"{state}{File.ReadAllText("notes")}{computed.Value[^1]}";
            });
            await c.DispatchAsync();
            Console.WriteLine($"= {string.Join(' ', File.ReadLines((await merged).FullName))}");
            Console.WriteLine($"= {string.Join(' ', (await seen).Distinct())}");
            static FileInfo Sh(string line)
            {
                System.Diagnostics.Process.Start("/bin/sh", ["-c", line]).WaitForExit();
                return new FileInfo("m");
            }
            """, "--local");

        Assert.Equal(["= 1 2 3 4 5 6 7 8 9 10", "= 0.5x1"], LinesOf(result));
    }

    [RequiresTool("nats-server")]
    public async Task An_exit_a_recursion_or_a_future_as_text_fails_with_its_cause()
    {
        TestHome home = (await solo.UseAsync()).Home;

        CommandResult result = await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("slips");
            var one = c.Step("one").Call(() => 1);
            c.Step("exit").Map([1], n => { Environment.Exit(0); return n; });
            c.Step("text").Map([(1, one)], pair => $"mean {pair.one}");
            c.Step("deep").Call(n => Descend(n), 1);
            await c.DispatchAsync();
            static int Descend(int n) => Descend(n + 1) * Descend(n);
            """);

        Assert.All(
            ["3 failed", "instead of calling Environment.Exit", "write future.Value", "Descend"],
            text => Assert.Contains(text, result.Output));
    }

    [RequiresTool("nats-server", "tmux")]
    public async Task In_a_terminal_what_the_program_prints_does_not_interrupt_the_summary()
    {
        await using TestHome home = new();
        home.File("c.cs", """
            var c = new Swarm.Sdk.Campaign("talk");
            c.Step("one").Call(() => 1);
            await (await c.DispatchAsync()).Completion;
            for (int i = 0; i < 300; i++) { Console.WriteLine($"=\t{i}"); Thread.Sleep(2); }
            """);
        await using TestTerminal terminal =
            await TestTerminal.StartSwarmAsync(home, "campaign", "run", "c.cs", "--local");

        Assert.Equal(0, await terminal.WaitForExitAsync());
        string[] rows = await terminal.ReadScrollbackAsync();
        Assert.Contains("=       299", rows);
        Assert.All(
            rows[Array.FindIndex(rows, row => row.Contains("1 total"))..].SkipWhile(row => !row.StartsWith('=')),
            row => Assert.Matches("^(=.*)?$", row));
    }

    [RequiresTool("nats-server")]
    public async Task A_host_is_not_reused_while_work_of_a_call_goes_on()
    {
        await using TestHome home = new();

        CommandResult result = await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("stray");
            Action forever = () => Thread.Sleep(-1);
            Action[] kinds =
            [
                () => Task.Delay(1).Wait(), () => new Thread(() => forever()).Start(), () => Task.Run(forever),
                () => Task.Delay(100_000), () => { },
            ];
            var hosts = c.Step("first").Call(() => new List<int>());
            foreach (var (i, start) in kinds.Index())
            {
                hosts = c.Step("next", i).Call(all => { start(); all.Add(Environment.ProcessId); return all; }, hosts);
            }

            await c.DispatchAsync();
            Console.WriteLine($"= {(await hosts).Skip(1).Distinct().Count()}");
            """, "--local");

        Assert.Equal(["= 4"], LinesOf(result));
    }

    [RequiresTool("nats-server")]
    public async Task An_awaited_file_reaches_a_later_campaign_and_is_no_output_there()
    {
        await using TestHome home = new();

        CommandResult result = await RunAsync(home, """
            var (c, d) = (new Swarm.Sdk.Campaign("first"), new Swarm.Sdk.Campaign("second"));
            var made = c.Step("make").Call(() => { File.WriteAllText("m", "model"); return new FileInfo("m"); });
            await c.DispatchAsync();
            var (file, program) = (await made, $"/proc/{Environment.ProcessId}/cwd");
            var exited = d.Step("wait").Call(() => SpinWait.SpinUntil(() => !Directory.Exists(program), -1));
            d.Step("read").Call(_ => File.ReadAllText(file.FullName), exited);
            d.Step("write").Call(() => File.WriteAllText(file.FullName, "new"));
            await d.DispatchAsync();
            Console.WriteLine($"={file.Directory}");
            file.Delete();
            System.Diagnostics.Process.GetCurrentProcess().Kill();
            """, "--local", "--results", "out");

        Assert.False(Directory.Exists(Assert.Single(LinesOf(result))[1..]));
        Assert.Contains("changed the captured file 'm'", result.Output);
        Assert.Equal("\"model\"\n", File.ReadAllText(home.File("out/read/value.json")));
    }

    [RequiresTool("nats-server")]
    public async Task A_function_of_a_base_type_gets_the_whole_value()
    {
        TestHome home = (await solo.UseAsync()).Home;

        CommandResult result = await RunAsync(home, """
            var c = new Swarm.Sdk.Campaign("variance");
            Func<Disc, int> area = disc => disc.Area;
            Func<IEnumerable<double>, int> count = Enumerable.Count;
            var one = c.Step("one").Call(area, c.Step("ring").Call(() => new Ring(3, 2)));
            var all = c.Step("all").Map(c.Step("rings").Map([1], inner => new Ring(3, inner)), area);
            var length = c.Step("length").Call(count, c.Step("array").Call(() => new double[5000]));
            await c.DispatchAsync();
            Console.WriteLine($"= {await one} {(await all)[0]} {await length}");
            record Disc(int Outer) { public virtual int Area => Outer * Outer; }
            record Ring(int Outer, int Inner) : Disc(Outer) { public override int Area => base.Area - Inner * Inner; }
            """);

        Assert.Equal(["= 5 8 5000"], LinesOf(result));
    }

    [RequiresTool("nats-server")]
    public async Task A_call_has_the_static_data_of_its_program_or_fails()
    {
        await using TestHome home = new();
        string campaign = $$"""
            using System.Collections.Immutable;
            var c = new Swarm.Sdk.Campaign("static");
            var k = new FileInfo("k");
            Swarm.Sdk.Future<int>[] all =
            [
                c.Step("same").Call(() => S.Cache.Value[S.Words.Count(S.Pattern.IsMatch)] = S.Shared[0].Size),
                c.Step("local").Call(() => S.Local),
                c.Step("draw").Call(() => S.Draws.Next()),
                c.Step("file").Reduce(c.Step("n").Map([1, 2, 3], n => n), (a, b) => { k.Delete(); return a; }),
            ];
            await c.DispatchAsync();
            foreach (var one in all)
            {
                try { Console.WriteLine($"= {await one}"); }
                catch (Exception failure) { Console.WriteLine($"= {failure.Message}"); }
            }
            record Entry(int Size);
            static class S
            {
                public static readonly IReadOnlyList<Entry> Shared =
                    [new(File.ReadAllText("{{home.File("k")}}").Length)];
                public static readonly ImmutableHashSet<string> Words = ["a", "b", "c", "d", "e", "f"];
                public static readonly System.Text.RegularExpressions.Regex Pattern = new("a");
                public static readonly Lazy<Dictionary<int, int>> Cache = new();
                public static readonly int Local = Environment.GetEnvironmentVariable("SWARM_ATTEMPT") is null ? 5 : 1;
                public static readonly Random Draws = new(42);
            }
            """;

        home.File("k", "x");
        CommandResult result = await RunAsync(home, campaign, "--local");
        Assert.Contains("a function has changed the static field 'S.Draws'", result.Output);
        Assert.Collection(
            LinesOf(result),
            line => Assert.Equal("= 1", line),
            line => Assert.Contains("'S.Local' has another value here", line),
            line => Assert.Equal($"= {new Random(42).Next()}", line),
            line => Assert.Contains("changed the captured file 'k'", line));
        home.File("k", "xx");
        Assert.Equal("= 2", LinesOf(await RunAsync(home, campaign, "--local", "--resume"))[0]);
    }

    [RequiresTool("nats-server")]
    public async Task The_search_survives_a_killed_agent()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b", "c");
        string gate = swarm.Home.File("gate");

        // The fits on the victim wait for its death.
        string search = File.ReadAllText(Path.Combine(SwarmBinary.Repository, "campaigns/search/campaign.cs")).Replace(
            "double weight = 0",
            $$"""
            if (Environment.GetEnvironmentVariable("SWARM_AGENT") == "c")
            {
                File.AppendAllText("{{swarm.ExecutionLog}}", "held 1 c\n");
                SpinWait.SpinUntil(() => File.Exists("{{gate}}"));
            }

            double weight = 0
            """).Replace("trial.epochs));", "trial.epochs)).Configure(a => a.Lease(TimeSpan.Zero));");
        Task<CommandResult> running = RunAsync(swarm.Home, search, "--agent", "a");
        await swarm.WaitForRunsAsync("held", 1);
        await swarm["c"].KillAsync();
        CommandResult result = await running;
        swarm.Open("gate");

        result.AssertSuccess();
        Assert.Contains("Fit { Rate = 1, Epochs = 1000, Loss = 0.10263 }", result.Output);
    }

    [RequiresTool("nats-server")]
    public async Task A_call_has_the_grace_of_its_checkpoint_and_its_value_is_awaited_while_its_agent_is_away()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a", "b");
        swarm.Home.File("c.cs", $$"""
            using System.Runtime.InteropServices;
            var c = new Swarm.Sdk.Campaign("away");
            var fit = c.Step("fit").Call(Fit).On("b").Configure(a => a.Checkpoint("progress").Copies(1));
            await (await c.DispatchAsync()).Completion;
            Console.WriteLine("= ended");
            while (!File.Exists("gate")) await Task.Delay(100);
            Console.WriteLine($"= {await fit}");
            static string Fit()
            {
                using var term = PosixSignalRegistration.Create(
                    PosixSignal.SIGTERM, _ => { Thread.Sleep(4000); File.WriteAllText("progress", "saved"); });
                File.AppendAllText("{{swarm.ExecutionLog}}", "fit 1 b\n");
                Thread.Sleep(Environment.GetEnvironmentVariable("SWARM_ATTEMPT") == "1" ? -1 : 0);
                return File.ReadAllText("progress");
            }
            """);
        await using ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs", "--agent", "a"]);
        await swarm.WaitForRunsAsync("fit", 1);
        (await swarm.RunAsync("agent", "stop", "b")).AssertSuccess();
        await swarm["b"].WaitForExitAsync(Limit);
        await swarm["b"].StartAsync(swarm.JoinFlags);
        await Until.HoldsAsync(() => run.Output.Contains("= ended"), Limit, "the campaign has ended");

        await swarm["b"].KillAsync();
        swarm.Open("gate");
        await Until.HoldsAsync(
            () => run.HasExited || run.Error.Any(line => line.Contains("waits for agent 'b'")), Limit, "it waits");
        Assert.False(run.HasExited, string.Join('\n', run.Error));
        await swarm["b"].StartAsync(swarm.JoinFlags);

        Assert.Equal(["= ended", "= saved"], LinesOf((await run.WaitAsync(Limit)).AssertSuccess()));
    }

    [RequiresTool("nats-server")]
    public async Task A_published_library_runs_on_the_bundled_runtime_and_a_class_names_the_library_that_it_lacks()
    {
        await using TestHome home = new();
        Directory.CreateDirectory(home.File("library"));
        File.Copy(typeof(FunctionTests).Assembly.Location, home.File("library/library.dll"));

        CommandResult result = await RunAsync(home, $"""
            var c = new Swarm.Sdk.Campaign("library");
            c.Step("a").Plugin("function", "library/library.dll", "{typeof(PublishedFunctions)}.Square", 3)
                .Reads("library").Writes("result.json");
            c.Step("b").Plugin("function", "library/library.dll", "{typeof(FunctionTests)}.Any").Reads("library");
            await c.DispatchAsync();
            """, "--local", "--results", "out");

        Assert.Equal(1, result.ExitCode);
        Assert.All(["1 failed", "'xunit.v3.core,"], text => Assert.Contains(text, result.Output));
        Assert.Equal("9\n", File.ReadAllText(home.File("out/a/result.json")));
    }

    [RequiresTool("nats-server", "dotnet")]
    public async Task A_function_can_come_from_an_included_file_or_a_package()
    {
        await using TestHome home = new();
        Directory.CreateDirectory(home.File("package/lib/net11.0"));
        Directory.CreateDirectory(home.File("feed"));
        File.Copy(typeof(Assert).Assembly.Location, home.File("package/lib/net11.0/xunit.v3.assert.dll"));
        File.Copy(
            typeof(Xunit.Sdk.ITest).Assembly.Location, home.File("package/lib/net11.0/xunit.v3.common.dll"));
        home.File("package/checks.nuspec", """
            <package><metadata>
              <id>Checks</id><version>1.0.0</version><authors>Swarm</authors><description>A library.</description>
            </metadata></package>
            """);
        await ZipFile.CreateFromDirectoryAsync(home.File("package"), home.File("feed/checks.1.0.0.nupkg"));
        home.File("nuget.config", """
            <configuration>
              <packageSources><clear /><add key="feed" value="feed" /></packageSources>
              <packageSourceMapping><clear /></packageSourceMapping>
            </configuration>
            """);
        home.File("lib.cs", """
            static class Lib { public static int[] Only(int n) => [100 / n];
                public static string? Load(string name) => System.Reflection.Assembly.Load(name).GetName().Name; }
            """);

        CommandResult result = await RunAsync(home, $$"""
            #:package Checks@1.0.0
            #:property RestorePackagesPath={{home.File("restored")}}
            #:include lib.cs
            var c = new Swarm.Sdk.Campaign("libraries");
            var list = c.Step("list").Call(Lib.Only, 4);
            var item = c.Step("item").Call((Func<int[], int>)Xunit.Assert.Single<int>, list);
            var named = c.Step("named").Call(() => Lib.Load("xunit.v3.common"));
            var broken = c.Step("broken").Call(Lib.Only, 0);
            await c.DispatchAsync();
            Console.WriteLine($"= {await item} {await named}");
            await broken;
            """, "--local");

        Assert.Contains("System.DivideByZeroException in lib.cs:1: ", result.Error + result.Output);
        Assert.Equal(["= 25 xunit.v3.common"], LinesOf(result));
    }
}
