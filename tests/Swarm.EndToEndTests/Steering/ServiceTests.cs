using Swarm.EndToEndTests.Support;
using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Steering.Programs;

namespace Swarm.EndToEndTests.Steering;

/// <summary>An object stays alive between steps, and its state is never silently reset.</summary>
[Trait("Tier", "Full")]
[Trait("Run", "CI")]
public sealed class ServiceTests(SoloSwarm solo, TestPrograms programs, ITestOutputHelper output)
    : IClassFixture<SoloSwarm>, IClassFixture<TestPrograms>
{
    [RequiresTool("nats-server")]
    public async Task A_CSharp_object_gets_its_calls_in_the_order_of_the_program()
    {
        TestSwarm swarm = await solo.UseAsync();
        string go = swarm.Home.File("late");
        CommandResult run = await RunAsync(swarm.Home, $$"""
            var start = c.Step("start").Call(() => "<");
            await using var text = c.Service("text").Create(() => new Text(start.Value));
            var made = c.Step("made").Call(text, it => it.All);
            var late = c.Step("late").Call(() => { SpinWait.SpinUntil(() => File.Exists("{{go}}")); return "a"; });
            _ = c.Step("first").Call(text, (it, word) => it.Add(word), late);
            for (int i = 0; i < 5; i++) _ = c.Step("add", i).Call(text, (it, n) => it.Add($"{n}"), i);
            await made;
            File.WriteAllText("{{go}}", "");
            try { await c.Step("throw").Call(text, it => it.Add(null!)); }
            catch (FunctionException e) { Console.WriteLine($"= {e.TypeName}"); }
            var file = Result("text.txt");
            c.Step("save").Call(text, it => File.WriteAllText(file.Path, it.All));
            var all = c.Step("all").Call(text, it => { Console.WriteLine("printed"); return it.All; });
            Console.WriteLine($"= {await all}");
            Console.WriteLine($"= {(await c.Step("large").Call(text, it => new double[100_000])).Length}");

            class Text(string start)
            {
                readonly StringWriter _open = new();
                public string All => start + _open;
                public int Add(string word) { _open.Write(word); return word.Length; }
            }
            """, "--results", "out");

        Assert.Equal(
            ["= System.NullReferenceException", "= <a01234", "= 100000"], LinesOf(run.AssertSuccess()));
        Assert.Contains("printed", run.Output + run.Error);
        Assert.Equal("<a01234", File.ReadAllText(swarm.Home.File("out/text.txt")));
    }

    [RequiresTool("nats-server", "python3")]
    public async Task A_model_is_loaded_once_for_a_thousand_calls()
    {
        TestSwarm swarm = await UseCounterAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            var counter = c.Service("counter").Python("counter.py:Counter", 5);
            for (int i = 0; i < 1000; i++) c.Step("add", i).Call(counter, "add", 1);
            var total = c.Step("total").Call<int>(counter, "total");
            await c.DispatchAsync();
            Console.WriteLine($"= {await total}");
            """);

        Assert.Equal(["= 1005"], LinesOf(run.AssertSuccess()));
        Assert.Single(swarm.Executions(), "made");
    }

    [RequiresTool("nats-server", "python3")]
    public async Task The_next_call_of_a_lost_service_fails_and_the_program_decides()
    {
        TestSwarm swarm = await UseCounterAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            var counter = c.Service("counter").Python("counter.py:Counter", 0);
            await c.Step("kill").Run("kill", "-9", await c.Step("process").Call<int>(counter, "process"));
            try { await c.Step("add").Call(counter, "add", 1); }
            catch (StepException e) { Console.WriteLine($"= {e.Code}"); }
            var broken = c.Service("broken").Python("counter.py:Counter");
            try { await c.Step("never").Call(broken, "add", 1); }
            catch (StepException e) { Console.WriteLine($"= {e.Code} {e.Message.Contains("TypeError")}"); }
            var slow = c.Service("slow").Python("counter.py:Counter", 7).Stateless();
            try { await c.Step("hang").Call(slow, "hang").Within(TimeSpan.FromSeconds(1)); }
            catch (StepException e) { Console.WriteLine($"= {e.Code}"); }
            Console.WriteLine($"= {await c.Step("again").Call<int>(slow, "total")}");
            """);

        Assert.Equal(["= ServiceLost", "= ServiceLost True", "= TimedOut", "= 7"], LinesOf(run.AssertSuccess()));
        Assert.Equal(["made", "made", "made"], swarm.Executions());
    }

    [RequiresTool("nats-server", "python3")]
    public async Task After_twenty_kills_a_replayable_service_has_its_state_and_no_exposure_is_repeated()
    {
        await using TestSwarm swarm = WriteCounter(await TestSwarm.StartAsync(programs, output, "a"));
        string gate = swarm.Home.File("gate");
        Task<CommandResult> running = RunAsync(swarm.Home, $$"""
            var brain = c.Service("brain").Python("counter.py:Counter", 0).Replayable();
            var scope = c.Service("scope").Python("counter.py:Counter", 0).Stateless();
            for (int i = 1; i <= 20; i++)
            {
                var frame = c.Step("measure", i).Call<double[]>(scope, "expose", i).AtMostOnce();
                c.Step("learn", i).Call(brain, "learn", frame);
                int process = await c.Step("process", i).Call<int>(i % 4 == 0 ? scope : brain, "process").ReadOnly();
                if (i % 6 == 1) await c.Step("wait", i).Call<int?>(brain, "pause", "{{gate}}" + i).ReadOnly();
                else await c.Step("kill", i).Run("kill", "-9", process);
            }

            try { await c.Step("spoil").Call(brain, "spoil"); }
            catch (StepException) { }
            Console.WriteLine($"= {await c.Step("total").Call<double>(brain, "total")}");
            """);

        // In these rounds the agent dies, and every second time its whole host.
        foreach (int round in new[] { 1, 7, 13, 19 })
        {
            string file = $"{gate}{round}";
            await Until.HoldsAsync(() => File.Exists($"{file}.pid") || running.IsCompleted, Limit, "the call runs");
            await (round % 12 == 1 ? swarm.Founder.KillAsync() : swarm.Founder.KillHostAsync());
            if (round % 12 != 1)
            {
                Signals.Kill(int.Parse(File.ReadAllText($"{file}.pid")));
            }

            File.WriteAllText(file, "");
            await swarm.Founder.StartAsync();
        }

        CommandResult run = await running;
        Assert.Equal(["= 210"], LinesOf(run.AssertSuccess()));
        Assert.Equal(
            Enumerable.Range(1, 20).Select(i => $"exposed {i}"),
            swarm.Executions().Where(line => line.StartsWith("exposed", StringComparison.Ordinal)));
        Assert.DoesNotContain("another value", run.Output + run.Error);
    }

    [RequiresTool("nats-server", "python3")]
    public async Task A_resume_rebuilds_a_replayable_service_reports_another_value_and_resets_no_other()
    {
        TestSwarm swarm = await UseCounterAsync();
        static string Program(string recovery, string last) => $$"""
            var counter = c.Service("counter").Python("counter.py:Counter", 0){{recovery}};
            await c.Step("add").Call(counter, "add", 2);
            await c.Step("process").Call<int>(counter, "process");
            Console.WriteLine($"= {await c.Step("{{last}}").Call<int>(counter, "total")}");
            """;

        (await RunAsync(swarm.Home, Program(".Replayable()", "one"))).AssertSuccess();
        CommandResult rebuilt = await RunAsync(swarm.Home, Program(".Replayable()", "two"), "--resume");
        (await RunAsync(swarm.Home, Program("", "one"))).AssertSuccess();
        CommandResult lost = await RunAsync(swarm.Home, Program("", "two"), "--resume");

        Assert.Equal(["= 2"], LinesOf(rebuilt.AssertSuccess()));
        Assert.Contains("'process' gave another value", rebuilt.Output + rebuilt.Error);
        lost.AssertEnded(ExitCode.Failed);
        Assert.Contains("without the state of its earlier calls", lost.Output + lost.Error);
    }

    [RequiresTool("nats-server", "python3")]
    public async Task A_replay_begins_at_the_checkpoint_of_a_class_that_can_save_one()
    {
        TestSwarm swarm = await UseCounterAsync();
        swarm.Home.File("saving.py", """
            import pathlib, counter
            class Counter(counter.Counter):
                def add(self, n):
                    counter.note("python %d" % n)
                    self.total += n
                def save_checkpoint(self, folder): pathlib.Path(folder, "total").write_text(str(self.total))
                def load_checkpoint(self, folder): self.total = int(pathlib.Path(folder, "total").read_text())
            """);
        CommandResult run = await RunAsync(swarm.Home, $$"""
            var python = c.Service("python").Python("saving.py:Counter", 0).Replayable();
            await c.Step("python-add").Call(python, "add", 5);
            await c.Step("python-end").Run("kill", await c.Step("python-id").Call<int>(python, "process").ReadOnly());
            Console.WriteLine($"= {await c.Step("python-total").Call<int>(python, "total")}");
            var sharp = c.Service("sharp").Create(() => new Counter()).Replayable();
            await c.Step("add").Call(sharp, it => it.Add(7));
            await c.Step("end").Run("kill", await c.Step("id").Call(sharp, _ => Environment.ProcessId).ReadOnly());
            Console.WriteLine($"= {await c.Step("total").Call(sharp, it => it.Total)}");

            class Counter
            {
                public int Total;
                public void Add(int n) { File.AppendAllText("{{swarm.ExecutionLog}}", "sharp\n"); Total += n; }
                public void SaveCheckpoint(string folder) => File.WriteAllText($"{folder}/total", $"{Total}");
                public void LoadCheckpoint(string folder) => Total = int.Parse(File.ReadAllText($"{folder}/total"));
            }
            """);

        Assert.Equal(["= 5", "= 7"], LinesOf(run.AssertSuccess()));
        Assert.Equal(["made", "python 5", "made", "sharp"], swarm.Executions());
    }

    [RequiresTool("nats-server", "python3")]
    public async Task After_an_edit_of_its_class_the_past_calls_of_a_service_stand()
    {
        TestSwarm swarm = await UseCounterAsync();
        static string Program(string bug) => $$"""
            var scope = c.Service("scope").Python("counter.py:Counter", 0).Stateless();
            await c.Step("first").Call<int[]>(scope, "expose", 1).AtMostOnce();
            {{bug}}
            await c.Step("second").Call<int[]>(scope, "expose", 2).AtMostOnce();
            """;
        Assert.Equal(ExitCode.Failed, (await RunAsync(swarm.Home, Program("throw new Exception();"))).ExitCode);
        File.AppendAllText(swarm.Home.File("counter.py"), "\n# edited\n");

        (await RunAsync(swarm.Home, Program(""), "--continue")).AssertSuccess();

        Assert.Equal(["made", "exposed 1", "made", "exposed 2"], swarm.Executions());
    }

    [RequiresTool("nats-server", "python3", "bwrap")]
    public async Task A_service_in_a_sandbox_gets_and_gives_files()
    {
        TestSwarm swarm = await solo.UseAsync();
        swarm.Home.File("words.txt", "one two");
        CommandResult run = await RunAsync(swarm.Home, """
            var files = c.Service("files").Python("importlib:import_module", "shutil")
                .Configure(a => a.With("sandbox", "yes"));
            var copy = await c.Step("copy").Call<FileInfo>(files, "copy", new UserFile("words.txt"), "copy.txt");
            Console.WriteLine($"= {File.ReadAllText(copy.FullName)}");
            """);

        Assert.Equal(["= one two"], LinesOf(run.AssertSuccess()));
    }

    [RequiresTool("nats-server", "python3")]
    public async Task A_restart_of_its_agent_repeats_no_call_whether_that_succeeds_or_fails()
    {
        TestSwarm swarm = await UseCounterAsync();
        string[] gates = [swarm.Home.File("go"), swarm.Home.File("fail")];
        Task<CommandResult> run = RunAsync(swarm.Home, $$"""
            var counter = c.Service("counter").Python("counter.py:Counter", 1);
            for (int i = 0; i < 100; i++)
            {
                c.Step("add", i).Call(counter, "add", 1);
                if (i == 50) c.Step("wait").Call(counter, "wait", "{{gates[0]}}");
            }

            try { await c.Step("jam").Call(counter, "jam", "{{gates[1]}}").AtMostOnce(); }
            catch (FunctionException e) { Console.WriteLine($"= {e.TypeName}"); }
            Console.WriteLine($"= {await c.Step("total").Call<int>(counter, "total")}");
            """);
        foreach ((int earlier, string gate) in gates.Index())
        {
            await Until.HoldsAsync(() => run.IsCompleted || swarm.Executions().Count > earlier + 1, Limit, "it runs");
            (await swarm.RunAsync("agent", "restart")).AssertSuccess();
            File.WriteAllText(gate, "");
        }

        Assert.Equal(["= ValueError", "= 103"], LinesOf((await run).AssertSuccess()));
        Assert.Equal(["made", "waiting", "waiting"], swarm.Executions());
    }

    [RequiresTool("nats-server", "python3")]
    public async Task The_calls_that_were_sent_behind_a_failed_one_wait_for_its_retry_and_do_not_see_its_change()
    {
        TestSwarm swarm = await UseCounterAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            var counter = c.Service("counter").Python("counter.py:Counter", 0).Replayable();
            c.Step("before").Call(counter, "add", 5);
            var spoil = c.Step("spoil").Call(counter, "spoil").Retry(1);
            for (int i = 0; i < 40; i++) c.Step("add", i).Call(counter, "add", 1);
            Console.WriteLine($"= {await c.Step("total").Call<int>(counter, "total")}");
            try { await spoil; }
            catch (FunctionException) { }
            """);

        Assert.Equal(["= 45"], LinesOf(run.AssertSuccess()));
        Assert.Equal(["made", "made", "made"], swarm.Executions());
        Assert.DoesNotContain("signal 9", run.Error);
        Assert.Contains("MiB", (await swarm.RunAsync("activity", "show", "last/total")).Output);
    }

    [RequiresTool("nats-server")]
    public async Task What_a_service_cannot_honour_is_refused_before_the_work()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            var list = c.Service("list").Create(() => new List<int>()).Replayable();
            c.Step("once").Call(list, it => it.Add(1)).AtMostOnce();
            c.Step("large").Call(list, it => it.Add(1)).Needs(gpus: 1);
            c.Service("job").Create(() => new List<int>()).Configure(a => a.By("slurm"));
            await c.DispatchAsync();
            """);

        run.AssertEnded(ExitCode.Usage);
        Assert.Contains("a replay of its service would repeat it", run.Error);
        Assert.Contains("a call has the resources", run.Error);
        Assert.Contains("is no batch job", run.Error);
    }

    internal static TestSwarm WriteCounter(TestSwarm swarm)
    {
        File.Delete(swarm.ExecutionLog);
        swarm.Home.File("counter.py", $"""
            import os, time
            def note(line): open("{swarm.ExecutionLog}", "a").write(line + "\n")

            class Counter:
                def __init__(self, start):
                    self.total = start
                    note("made")
                def add(self, n): self.total += n
                def learn(self, frame): self.total += frame[0]
                def process(self): return os.getpid()
                def hang(self): time.sleep(600)
                def expose(self, n):
                    note("exposed %d" % n)
                    return [n] * 1000
                def spoil(self):
                    self.total = -1
                    raise ValueError()
                def wait(self, path):
                    note("waiting")
                    while not os.path.exists(path):
                        print("still waiting")
                        time.sleep(0.05)
                    self.total += 1
                def pause(self, path):
                    with open(path + ".new", "w") as file: file.write(str(os.getpid()))
                    os.rename(path + ".new", path + ".pid")
                    while not os.path.exists(path): time.sleep(0.05)
                def jam(self, path):
                    self.wait(path)
                    raise ValueError()
            """);
        return swarm;
    }

    private async Task<TestSwarm> UseCounterAsync() => WriteCounter(await solo.UseAsync());
}
