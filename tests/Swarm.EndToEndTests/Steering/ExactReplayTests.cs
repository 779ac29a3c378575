using Swarm.EndToEndTests.Support;
using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Steering.Programs;

namespace Swarm.EndToEndTests.Steering;

/// <summary>Ordinary async C# sees the same in a replay, and what could not is refused on the first run.</summary>
[Trait("Tier", "Full")]
public sealed class ExactReplayTests(SoloSwarm solo) : IClassFixture<SoloSwarm>
{
    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task A_random_program_that_is_killed_after_each_step_equals_its_undisturbed_run()
    {
        await KillAfterEachStepAsync(seed: 1, isOrdered: true);
        await KillAfterEachStepAsync(seed: 2, isOrdered: false);
    }

    [RequiresTool("nats-server")]
    public async Task So_does_one_on_a_busy_host()
    {
        await using ChildProgram one = Burn();
        await using ChildProgram other = Burn();

        await KillAfterEachStepAsync(seed: 3, isOrdered: true);
        await KillAfterEachStepAsync(seed: 4, isOrdered: false);

        static ChildProgram Burn() => ChildProgram.Start(["sh", "-c", "ulimit -t 600; while :; do :; done"], []);
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task A_branch_that_sleeps_finds_in_a_replay_what_the_other_had_seen()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string Body = """
            int rounds = 0;
            Task fast = CountAsync();
            await c.Step("first").Run("true");
            await Task.Delay(1000);
            Console.WriteLine($"= {rounds}");
            await c.Step("slow").Run("echo", rounds);
            await fast;

            async Task CountAsync()
            {
                for (; rounds < 15; rounds++) await c.Step("round", rounds).Run("sleep", 0.1);
            }
            """;

        CommandResult first = (await RunAsync(swarm.Home, Body)).AssertSuccess();
        CommandResult again = (await RunAsync(swarm.Home, Body, "--id", IdOf(first))).AssertSuccess();

        Assert.Equal(LinesOf(first), LinesOf(again));
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task A_branch_that_wakes_only_in_the_replay_is_no_divergence()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string Body = """
            await c.Noop("first");
            TaskCompletionSource alarm = new();
            Task sleeper = SleepAsync();
            await c.Noop("second");
            if (args is ["again"]) { Thread ring = new(alarm.SetResult); ring.UnsafeStart(); ring.Join(); }
            await c.Noop("third");
            await c.Noop("fourth");
            if (args is []) System.Diagnostics.Process.GetCurrentProcess().Kill();
            await sleeper;

            async Task SleepAsync() { await alarm.Task; await c.Noop("woken"); }
            """;

        await RunAsync(swarm.Home, Body, "--id", "waking");

        (await RunAsync(swarm.Home, Body, "--id", "waking", "--", "again")).AssertSuccess();
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task A_program_that_yields_before_its_first_step_can_be_detached()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string Body = "c.Detached = new() { Files = [] }; await Task.Yield(); await c.Noop(\"first\");";

        (await RunAsync(swarm.Home, Body, "--id", "late", "--detach")).AssertSuccess();

        (await FinishAsync(swarm.Home, ["campaign", "watch", "late"])).AssertSuccess();
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task Threads_send_whole_steps_and_the_program_stays_for_its_async_lambdas()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, $$"""
            using ManualResetEventSlim waits = new();
            await Task.WhenAll(Enumerable.Range(0, 100).Select(i => Task.Run(async () => await c.Noop($"n{i}"))));
            await Parallel.ForEachAsync([0, 1], new ParallelOptions { MaxDegreeOfParallelism = 2 }, async (i, token) =>
            {
                var step = c.Step("dose", i).Bash($"printenv DOSE >> {{swarm.ExecutionLog}}");
                while (i == 1 && !waits.IsSet) Thread.Sleep(10);
                Task done = step.Env("DOSE", "set").WaitAsync(token);
                waits.Set();
                await done;
            });
            List<string> samples = ["liver", "lung"];
            samples.ForEach(async sample =>
            {
                await Task.Delay(100);
                await c.Noop(sample);
                c.Step("report", sample).Bash($"echo {sample} >> {{swarm.ExecutionLog}}");
            });
            """);

        run.AssertSuccess();
        Assert.Equal(["liver", "lung", "set", "set"], swarm.Executions().Order());
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task Only_the_failures_that_the_program_has_caught_are_handled()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            try { await Task.WhenAll(Fail("first"), Fail("second")); } catch (StepException) { }
            try { Fail("blocking").Wait(); } catch (AggregateException) { }
            Task read = Fail("read");
            await Task.WhenAny(read);
            Console.WriteLine(read.Exception!.InnerException!.Message);
            _ = Fail("forgotten");
            _ = MissAsync();

            async Task Fail(string name) => await c.Step(name).Run("false");
            async Task MissAsync()
            {
                try { await Fail("inside"); } catch (StepException) { }
                try { await Fail("missed"); } catch (FormatException) { }
            }
            """, "--id", "caught");

        string[] handled =
        [
            .. (await swarm.RunAsync("activity", "list", "caught")).Output.Split('\n')
                .Where(line => line.Contains("(handled)"))
                .Select(line => line.Split(' ', StringSplitOptions.RemoveEmptyEntries)[0]),
        ];
        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Equal(["blocking", "inside", "read"], handled.Except(["first", "second"]).Order());
        Assert.Single(handled.Intersect(["first", "second"]));
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task What_could_not_continue_is_refused_at_its_line_before_any_step_runs()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, $$"""
            var watch = System.Diagnostics.Stopwatch.StartNew();
            Task first = c.Step("first").Bash($"echo ran >> {{swarm.ExecutionLog}}").WaitAsync();
            await first;
            Console.WriteLine($"{DateTime.Now}: {watch.Elapsed}");
            if (watch.Elapsed.TotalHours > 1) Console.WriteLine("slow");
            await Task.Delay(TimeSpan.FromSeconds(1) - watch.Elapsed);
            await c.Step("function").Call(() => Random.Shared.Next() + DateTime.Now.Year + new Random(1).Next());
            var one = c.Step("one").Call(() => 1);
            Console.WriteLine($"{watch.Elapsed}: {await one}");
            await Task.WhenAny(first, Task.Delay(1000)); // refused
            var random = new Random(); // refused
            await c.Step("random").Run("echo", random.Next());
            while (DateTime.Now.Hour < 6) { await c.Noop("night"); } // refused
            using CancellationTokenSource limit = new(1000); // refused
            await c.Noop("limited").WaitAsync(limit.Token);
            while (!first.IsCompleted) Thread.Sleep(1); // refused
            c.Step("late").Run("env").Env("X", $"{await c.Step("x").Call(() => 1)}"); // refused
            for (int i = 0; i < 3; i++)
            {
                await c.Noop($"n{i}");
                if (watch.ElapsedMilliseconds > 1000) break; // refused
            }
            Console.WriteLine($"it took {watch.Elapsed}");
            """);

        AssertRefusedAtItsMarks(swarm, run);
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task The_clock_is_followed_through_calls_objects_and_collections()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            await c.Step("helper").Run("echo", Now());
            long Now() => DateTime.Now.Ticks; // refused
            await c.Step("async").Run("echo", await LaterAsync());
            async Task<int> LaterAsync() { await Task.Yield(); return DateTime.Now.Hour; } // refused
            await EchoAsync(Guid.NewGuid().ToString()); // refused
            async Task EchoAsync(string word) => await c.Step("echo").Run("echo", word);
            List<int> list = [];
            list.Add(Random.Shared.Next()); // refused
            foreach (int one in list) await c.Step("each", one).Run("true");
            Dictionary<string, int> table = new() { ["a"] = Environment.TickCount }; // refused
            if (table.TryGetValue("a", out int ticks)) await c.Step("ticks").Run("echo", ticks);
            int[] drawn = [.. Enumerable.Range(0, 3).Select(_ => Random.Shared.Next())]; // refused
            await c.Step("drawn").Run("echo", drawn[0]);
            var stamp = new { Time = DateTime.UtcNow }; // refused
            await c.Step("captured").Call(() => $"{stamp}");
            bool IsNight() => DateTime.Now.Hour < 6; // refused
            if (IsNight()) await EchoAsync("night");
            string shift = DateTime.Now.Hour < 12 ? "early" : "late"; // refused
            await c.Step("shift").Bash($"echo {shift}");
            await c.Step("hole").Bash($"echo {await Task.FromResult(DateTime.Now.Hour)}"); // refused
            IEnumerable<int> Hours() { yield return DateTime.Now.Hour; } // refused
            await c.Step("hours").Run("echo", Hours().First());
            """);

        AssertRefusedAtItsMarks(swarm, run);
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task The_clock_is_followed_through_delegates_and_interfaces()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            Func<DateTime> now = () => DateTime.Now; // refused
            await c.Step("variable").Run("echo", now().Hour);
            Func<int, int> draw = n => Random.Shared.Next(n); // refused
            await c.Step("passed").Run("echo", Enumerable.Range(1, 3).Select(draw).Sum());
            T Twice<T>(Func<T> make) { make(); return make(); }
            await c.Step("parameter").Run("echo", Twice(() => Environment.TickCount64)); // refused
            Func<Guid> id = Guid.NewGuid;
            await c.Step("group").Run("echo", $"{id()}"); // refused
            Func<DateTime> remote = () => DateTime.UtcNow;
            await c.Step("remote").Call(remote);
            IClock real = new RealClock(), printed = new PrintedClock();
            Console.WriteLine(printed.Hour);
            await c.Step("interface").Run("echo", real.Hour);
            Picker picker = new RandomPicker();
            await c.Step("override").Run("echo", picker.Pick());

            interface IClock { int Hour { get; } }
            class RealClock : IClock { public int Hour => DateTime.Now.Hour; } // refused
            class PrintedClock : IClock { public int Hour => DateTime.Now.Hour; }
            class Picker { public virtual int Pick() => 1; }
            class RandomPicker : Picker { public override int Pick() => Random.Shared.Next(); } // refused
            """);

        AssertRefusedAtItsMarks(swarm, run);
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task Chance_is_followed_into_arguments_and_channels_and_an_optional_seed_counts_if_it_is_given()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            int[] order = [1, 2, 3], seeded = [1, 2, 3];
            Random.Shared.Shuffle(order); // refused
            new Random(7).Shuffle(seeded);
            byte[] bytes = new byte[4];
            new Random().NextBytes(bytes.AsSpan()); // refused
            List<int> drawn = [];
            void Draw(List<int> list, Random from) => list.Add(from.Next());
            Draw(drawn, new Random()); // refused
            var channel = System.Threading.Channels.Channel.CreateUnbounded<long>();
            await channel.Writer.WriteAsync(Random.Shared.NextInt64()); // refused
            await c.Step("all").Run("echo", order, seeded, bytes[0], drawn, await channel.Reader.ReadAsync());
            await c.Step("hash").Run("echo", new Random("liver".GetHashCode()).Next()); // refused
            await c.Step("name").Run("touch", Path.GetRandomFileName()); // refused
            bool isLate = false;
            using var timer = new Timer(_ => isLate = true, null, 9000, 0); // refused
            if (!isLate) await c.Step("early").Run("true");
            int? seed = 7;
            await c.Step("local").Run("echo", (seed.HasValue ? new Random(seed.Value) : new Random()).Next());
            await c.Step("optional").Run("echo", new Given(new Random(7)).Next(), Seeded(7), LeftOut());
            int Seeded(int? given = null) => (given is { } some ? new Random(some) : new Random()).Next();
            int LeftOut(int? given = null) => (given is { } some ? new Random(some) : new Random()).Next(); // refused

            class Given(Random? from = null) { Random _r = from ?? Random.Shared; public int Next() => _r.Next(); }
            """);

        AssertRefusedAtItsMarks(swarm, run);
    }

    [RequiresTool("nats-server")]
    public async Task A_program_that_blocks_gets_the_same_refusal_as_one_that_awaits()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            c.Step("hour").Run("echo", DateTime.Now.Hour).WaitAsync().Wait(); // refused
            """);

        AssertRefusedAtItsMarks(swarm, run);
        Assert.DoesNotContain(nameof(AggregateException), run.Error);
    }

    [RequiresTool("nats-server")]
    public async Task The_clock_is_followed_into_a_class_library()
    {
        TestSwarm swarm = await solo.UseAsync();
        swarm.Home.File("lab/Lab.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net11.0</TargetFramework></PropertyGroup>
            </Project>
            """);
        swarm.Home.File("lab/Lab.cs", """
            public static class Lab
            {
                static readonly System.Random s_random = new();
                public static int Spot() => s_random.Next();
                public static string Stamp() => $"{System.DateTime.Now}";
                public static int Log(int value) { System.Console.WriteLine(System.DateTime.Now); return value; }
            }
            """);
        swarm.Home.File("app/c.cs", """
            #:project ../lab/Lab.csproj
            var c = new Swarm.Sdk.Campaign("library");
            await c.Step("measure").Run("echo", Lab.Spot(), Lab.Stamp(), Lab.Log(1));
            """);

        CommandResult run = await FinishAsync(swarm.Home, ["campaign", "run", "app/c.cs"]);

        run.AssertEnded(ExitCode.Usage);
        Assert.Equal(
            ["Lab.cs:3:", "Lab.cs:5:"],
            System.Text.RegularExpressions.Regex.Matches(run.Error, @"\w+\.cs:\d+:").Select(one => one.Value).Order());
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task A_program_may_print_and_record_the_time_and_pace_itself_by_it()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            var watch = System.Diagnostics.Stopwatch.StartNew();
            List<(TimeSpan Took, int Value)> history = [];
            Console.WriteLine($"{watch.Elapsed}: {await c.Step("both").Call(() => 1)}");
            for (int i = 0; i < 2; i++)
            {
                history.Add((watch.Elapsed, await MeasureAsync(i, DateTime.Now)));
                if (watch.Elapsed.TotalHours > 1) Console.WriteLine("slow"); else Console.WriteLine("fast");
                TimeSpan left = TimeSpan.FromMilliseconds(10) - watch.Elapsed;
                if (left > TimeSpan.Zero) await Task.Delay(left);
            }

            while (watch.ElapsedMilliseconds < 20) await Task.Delay(1);
            var best = new { Took = watch.Elapsed, Value = history.Max(one => one.Value) };
            Console.WriteLine(Show(best.Took));
            var read = await c.Step("read").Call(() => (Time: Stamp(), Value: 1.5));
            try { await c.Step("best").Run("echo", Show(best.Value), read.Time.Year); }
            finally { Console.WriteLine(Show(Stamp())); }

            static string Show(object value) => $"{value}";
            static DateTime Stamp() => DateTime.UtcNow;
            async Task<int> MeasureAsync(int round, DateTime start)
            {
                Console.WriteLine($"{start}");
                return await c.Step("measure", round).Call(() => round);
            }
            """);

        run.AssertSuccess();
    }

    private static void AssertRefusedAtItsMarks(TestSwarm swarm, CommandResult run)
    {
        IEnumerable<int> expected = File.ReadLines(swarm.Home.File("c.cs")).Index()
            .Where(line => line.Item.EndsWith("// refused", StringComparison.Ordinal)).Select(line => line.Index + 1);
        run.AssertEnded(ExitCode.Usage);
        Assert.Equal(
            expected,
            System.Text.RegularExpressions.Regex.Matches(run.Error, @"c\.cs:(\d+):")
                .Select(place => int.Parse(place.Groups[1].Value)).Order());
        Assert.Empty(swarm.Executions());
    }

    private async Task KillAfterEachStepAsync(int seed, bool isOrdered)
    {
        TestSwarm swarm = await solo.UseAsync();
        File.Delete(swarm.ExecutionLog);
        Write(swarm.Home, RandomProgram.Draw(seed, isOrdered, swarm.ExecutionLog));
        string id = $"random-{seed}";
        CommandResult run;
        int limit = 0;
        do
        {
            run = await RunUpToAsync(++limit, id);
            Assert.False(run.Error.Contains("cannot continue"), run.Error);
            Assert.True(run.ExitCode == ExitCode.Done || LinesOf(run).Length == limit, run.Error);
        }
        while (run.ExitCode != ExitCode.Done);

        Assert.Equal(LinesOf(run).Select(line => line[2..]).Append("slept").Order(), swarm.Executions().Order());
        Assert.Equal(LinesOf(run), LinesOf((await RunUpToAsync(limit, isOrdered ? $"{id}-calm" : id)).AssertSuccess()));

        Task<CommandResult> RunUpToAsync(int steps, string campaign)
        {
            swarm.Home.File("limit", $"{steps}");
            return FinishAsync(swarm.Home, ["campaign", "run", "c.cs", "--id", campaign]);
        }
    }
}
