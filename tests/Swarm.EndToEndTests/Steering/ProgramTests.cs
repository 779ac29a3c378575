using System.Text.Json;
using System.Text.RegularExpressions;
using Swarm.EndToEndTests.Support;
using Swarm.Sdk;
using Xunit;
using static Swarm.EndToEndTests.Steering.Programs;

namespace Swarm.EndToEndTests.Steering;

/// <summary>What a program on the user's machine can wait for, and how its end decides that of its campaign.</summary>
[Trait("Tier", "Full")]
public sealed class ProgramTests(SoloSwarm solo) : IClassFixture<SoloSwarm>
{
    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task A_program_reads_values_and_files_and_adds_maps_and_blocks_whose_results_are_saved()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, $$"""
            var split = c.Step("split").Bash(
                $"mkdir {Out("parts")}; seq 10 | split -l 4 - parts/p; echo hi > {Out("x")}");
            await split.WaitAsync();
            FileInfo copy = await split.Output["parts/pab"].DownloadAsync();
            string text = await split.Output["x"].ReadTextAsync();
            Console.WriteLine($"= {text.Trim()} {File.ReadLines(copy.FullName).First()}");
            foreach (string name in await split.Output["parts"].ListAsync())
            {
                c.Step("count", name).Bash($"wc -l < {split.Output[$"parts/{name}"]} > {Result($"{name}.txt")}");
            }

            var unread = c.Step("unread").Bash($"echo 7 > {Out("seven")}");
            await unread.WaitAsync();
            await c.Step("early").Bash($"echo early > {Result("early.txt")}").WaitAsync();
            while (!File.Exists("out/early.txt")) await Task.Delay(50);
            c.Step("reader").Bash($"cat {unread.Output["seven"]} {split.Output["x"]} > {Result("late.txt")}");
            var squares = c.Step("square").Map(Enumerable.Range(1, 20), x => x * x);
            Console.WriteLine($"= {(await squares)[^1]} {await c.Step("sum").Reduce(squares, (a, b) => a + b)}");
            var list = c.Step("list").Call(n => Enumerable.Range(0, n).ToArray(), 5);
            Console.WriteLine($"= {string.Join(',', await c.Step("twice").Map(list, x => 2 * x))}");
            var block = c.ForEachFile("each", split.Output["parts"], (body, file) =>
                body.Step("wc").Bash($"wc -l < {file} > {Out("lines")}"));
            var total = c.Step("total").Bash($"cat {block}/*/lines | paste -sd+ > {Out("sum")}");
            Console.WriteLine($"= {await total.Output["sum"].ReadTextAsync()}");
            try { await split.Output["parts"].ReadTextAsync(); }
            catch (StepException many) { Console.WriteLine($"= {many.Message}"); }
            Console.WriteLine($"= {(await c.Step("large").Call(() => new double[100_000])).Length}");
            Console.WriteLine($"= {string.Join(',', await SortAsync("r", [5, 3, 8, 1, 9, 2]))}");

            async Task<int[]> SortAsync(string key, int[] items)
            {
                if (items.Length < 2) return items;
                int[][] parts = await c.Step("part", key).Call(
                    all => new[] { all.Where(x => x < all[0]).ToArray(), all.Where(x => x > all[0]).ToArray() }, items);
                int[][] sorted = await Task.WhenAll(SortAsync(key + "l", parts[0]), SortAsync(key + "r", parts[1]));
                return [.. sorted[0], items[0], .. sorted[1]];
            }
            """, "--results", "out");

        Assert.Equal(
            [
                "= hi 5", "= 400 2870", "= 0,2,4,6,8", "= 4+4+2",
                "= 'split/parts' has 3 files. Name one, as in Output[\"parts/paa\"].", "= 100000", "= 1,2,3,5,8,9",
            ],
            LinesOf(run.AssertSuccess()));
        Assert.Equal("2\n", File.ReadAllText(swarm.Home.File("out/pac.txt")));
        Assert.Equal("7\nhi\n", File.ReadAllText(swarm.Home.File("out/late.txt")));
        Assert.False(Path.Exists(swarm.Home.File("out/unread")) || Path.Exists(swarm.Home.File("out/.swarm-old")));
        Assert.Single(run.Error.Split('\n'), line => line.EndsWith("campaign Running", StringComparison.Ordinal));
        Assert.DoesNotContain(".swarm-seen", (await swarm.RunAsync("data", "ls", IdOf(run))).AssertSuccess().Output);
        Assert.Empty(Directory.GetFileSystemEntries(swarm.Home.StateOf(".awaited")));
    }

    [RequiresTool("nats-server")]
    public async Task An_output_that_the_program_has_read_is_a_result_only_if_it_is_declared_as_one()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            for (int round = 0; round < 2; round++)
            {
                await c.Step("small", round).Call(x => x + 1, round);
                await c.Step("large", round).Call(() => new double[100_000]);
                await c.Step("text", round).Bash($"echo 1 > {Out("score")}").Output["score"].ReadTextAsync();
            }
            await c.Step("train").Bash($"echo 1 | tee {Out("model")} > {Out("loss")}").Output["loss"].ReadTextAsync();
            await c.Step("ended").Bash($"echo 1 > {Out("frame")}").WaitAsync();
            await c.Step("named").Bash($"echo 1 > {Result("best.txt")}").Output["best.txt"].ReadTextAsync();
            await c.Step("square").Map(Enumerable.Range(1, 20), x => x * x);
            c.Step("unread").Call(() => 1);
            await c.Step("last").Call(() => 2);
            """, "--results", "read");

        run.AssertSuccess();
        Assert.Equal(
            ["best.txt", "ended/frame", "train/model", "unread/value.json"], ResultsIn(swarm.Home.File("read")));
    }

    [RequiresTool("nats-server")]
    public async Task The_exception_of_a_function_keeps_its_properties_also_in_a_replay()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult first = await RunAsync(swarm.Home, """
            try { await c.Step("fit").Call(int () => throw new Diverged(new string('x', 20_000_000), 0.5)); }
            catch (FunctionException e) when (e.InnerException is Diverged d) { Console.WriteLine($"= {d.Residual}"); }
            class Diverged(string message, double residual) : Exception(message) { public double Residual => residual; }
            """, "--id", "diverged");
        CommandResult again = await FinishAsync(swarm.Home, ["campaign", "run", "c.cs", "--id", "diverged"]);

        Assert.Equal(["= 0.5", "= 0.5"], [.. LinesOf(first.AssertSuccess()), .. LinesOf(again.AssertSuccess())]);
        Assert.InRange(first.Output.Length + first.Error.Length, 1, 20_000);
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task A_handled_failure_and_a_canceled_step_leave_a_campaign_that_looks_sound()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, $$"""
            c.Step("good").Bash($"echo $SWARM_ACTIVITY >> {{swarm.ExecutionLog}}").AsHook(HookEvent.Success);
            c.Step("bad").Bash($"echo $SWARM_ACTIVITY >> {{swarm.ExecutionLog}}").AsHook(HookEvent.Failure);
            var quick = c.Step("quick").Bash($"exit 3");
            try { await c.Step("next").Bash($"true").After(quick).WaitAsync(); }
            catch (StepException failed) { Console.WriteLine($"= {failed.Activity} {failed.ExitCode}"); }
            try { await c.Step("throws").Call(() => int.Parse("x")); }
            catch (FunctionException) { Console.WriteLine("= thrown"); }
            var never = c.Approval("never");
            Future<int>[] both =
                [c.Step("slow").Call(() => 1).Configure(one => one.After(never)), c.Step("fast").Call(() => 2)];
            Console.WriteLine($"= {await await Task.WhenAny(both.Select(one => one.GetAsync()))}");
            both[0].Cancel();
            never.Cancel();
            c.Step("unawaited").Bash($"echo $SWARM_ACTIVITY >> {{swarm.ExecutionLog}}");
            """);

        Assert.Equal(["= quick 3", "= thrown", "= 2"], LinesOf(run.AssertSuccess()));
        Assert.Equal(["unawaited", "good"], swarm.Executions());
        Assert.Contains("2 failed (2 handled)", run.Output);
        Assert.DoesNotContain("reproduce:", run.Output);
        JsonElement analysis = await swarm.JsonAsync("campaign", "analyze", IdOf(run));
        Assert.Equal(
            ["info handled-failure"],
            analysis.GetProperty("findings").EnumerateArray()
                .Select(one => $"{one.GetProperty("severity")} {one.GetProperty("rule")}"));
    }

    [RequiresTool("nats-server")]
    [Trait("Run", "CI")]
    public async Task A_failure_that_the_program_did_not_see_fails_the_campaign()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult run = await RunAsync(swarm.Home, """
            try { await c.Step("seen").Bash($"exit 3").WaitAsync(); } catch (StepException) { }
            Task unseen = c.Step("unseen").Bash($"exit 4").WaitAsync();
            await Task.WhenAny(unseen);
            """);

        Assert.Equal(ExitCode.Failed, run.ExitCode);
        Assert.Contains("'unseen' failed on solo", run.Output);
        Assert.DoesNotContain("'seen'", run.Output);
        Assert.Equal(1, (await swarm.JsonAsync("campaign", "retry", IdOf(run))).GetProperty("reopened").GetInt32());
    }

    [RequiresTool("nats-server")]
    public async Task A_failure_is_handled_while_the_program_goes_on_unless_that_dies_of_it()
    {
        TestSwarm swarm = await solo.UseAsync();
        Write(swarm.Home, """
            try { await c.Step("broken").Bash($"exit 3").WaitAsync(); }
            finally
            {
                await c.Step("tidy").Bash($"true").WaitAsync();
                Console.WriteLine("= tidied");
                while (!File.Exists("die")) await Task.Delay(50);
            }
            """);
        await using ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs", "--id", "dying"]);
        await WaitForLineAsync(run, "= tidied");
        Assert.Contains("Failed (handled)", (await swarm.RunAsync("campaign", "show", "dying")).Output);

        swarm.Open("die");

        CommandResult end = await run.WaitAsync(Limit);
        Assert.Contains("'broken' failed on solo", end.Output);
        Assert.DoesNotContain("handled", end.Output);
    }

    [RequiresTool("nats-server")]
    public async Task A_program_that_fails_is_the_root_cause_and_cancels_its_unfinished_steps()
    {
        TestSwarm swarm = await solo.UseAsync();
        foreach ((string end, string cause) in new[]
        {
            ("throw new InvalidOperationException(\"no spot\");", "System.InvalidOperationException: no spot"),
            ("return 3;", "it exited with 3"),
        })
        {
            File.Delete(swarm.ExecutionLog);
            CommandResult run = await RunAsync(swarm.Home, $$"""
                c.Step("bad").Bash($"echo $SWARM_ACTIVITY >> {{swarm.ExecutionLog}}").AsHook(HookEvent.Failure);
                c.Approval("never");
                await c.Step("first").Bash($"true").WaitAsync();
                {{end}}
                """);

            string id = IdOf(run);
            Assert.Equal(ExitCode.Failed, run.ExitCode);
            Assert.Contains($"its program has failed: {cause}", run.Output);
            Assert.Contains("1 canceled", run.Output);
            Assert.Equal(["bad"], swarm.Executions());
            JsonElement analysis = await swarm.JsonAsync("campaign", "analyze", id);
            JsonElement finding = Assert.Single(analysis.GetProperty("findings").EnumerateArray());
            Assert.Contains(cause, finding.GetProperty("evidence").GetString());
            Assert.Contains($"--continue {id}", $"{finding.GetProperty("nextSteps")}");
            (await swarm.RunAsync("campaign", "retry", id)).AssertEnded(ExitCode.Usage, $"--continue {id}");
        }
    }

    [RequiresTool("nats-server")]
    public async Task The_id_of_the_first_campaign_continues_all_that_a_program_has_dispatched_or_opened()
    {
        TestSwarm swarm = await solo.UseAsync();
        CommandResult killed = await RunAsync(swarm.Home, $$"""
            var (closed, d, e) = (new Campaign("closed"), new Campaign("second"), new Campaign("third", "own"));
            closed.Step("once").Bash($"echo once >> {{swarm.ExecutionLog}}");
            await closed.DispatchAsync();
            int x = await c.Step("one").Call(() => 1);
            x = await d.Step("two").Call(y => y + 1, x);
            x = await e.Step("three").Call(y => y + 1, x);
            Console.WriteLine($"= {(await (await d.DispatchAsync()).Completion).Succeeded}");
            if (!File.Exists("died")) { File.Create("died"); System.Diagnostics.Process.GetCurrentProcess().Kill(); }
            Console.WriteLine($"= {await c.Step("four").Call(y => y + 1, x)}");
            """);

        killed.AssertEnded(ExitCode.Failed, $"Campaign {IdOf(killed)}-2 stays open", "Campaign own stays open");
        string shown = (await swarm.RunAsync("campaign", "show", "own")).Output;
        Assert.Contains($"c.cs --id {IdOf(killed)}\n", shown);

        CommandResult run = await ContinueAsync(swarm.Home, shown);

        Assert.Equal(["once"], swarm.Executions());
        Assert.Equal(["= True", "= 4"], LinesOf(run.AssertSuccess()));
        Assert.Equal(4, Regex.Count(run.Output, "state +Completed"));
    }

    [RequiresTool("nats-server")]
    public async Task Mistakes_get_their_remedies_and_a_plan_says_where_it_ends()
    {
        TestSwarm swarm = await solo.UseAsync();
        const string First = "await c.Step(\"first\").Call(() => 1);\n";

        (await RunAsync(swarm.Home, "await c.Step(\"a\").Bash($\"true\").Output;"))
            .AssertEnded(ExitCode.Usage, ".ReadTextAsync()");
        (await RunAsync(swarm.Home, "await c.Noop(\"a\").AsHook(HookEvent.End).WaitAsync();", "--id", "hooked"))
            .AssertEnded(ExitCode.Failed, "DispatchAsync()' before you wait for it");
        (await RunAsync(swarm.Home, First, "--id", "hook")).AssertEnded(ExitCode.Done, "is hook.\n");
        CommandResult nested = await RunAsync(
            swarm.Home, First + "await c.Step(\"outer\").Call(() => { c.Step(\"inner\").Call(() => 1); return 1; });");
        CommandResult plan = await swarm.RunAsync("campaign", "run", "c.cs", "--dry-run");
        CommandResult mended =
            await RunAsync(swarm.Home, First + "await c.Step(\"outer\").Call(() => 2);", "--id", IdOf(nested));
        CommandResult twice = await RunAsync(
            swarm.Home, "c.Noop(\"a\"); await c.DispatchAsync(); c.Noop(\"b\"); await c.DispatchAsync();");

        nested.AssertEnded(ExitCode.Usage, "add the next steps there", $"c.cs --id {IdOf(nested)}");
        Assert.Contains("up to the program's first wait", plan.AssertSuccess().Error);
        Assert.DoesNotContain("outer", plan.Output);
        mended.AssertSuccess();
        Assert.Contains($"runs the steps of campaign {IdOf(twice)} again", twice.AssertSuccess().Error);
    }

    [RequiresTool("nats-server")]
    public async Task A_cancellation_ends_the_program_and_the_command()
    {
        TestSwarm swarm = await solo.UseAsync();
        Write(swarm.Home, """
            Task never = c.Approval("never").WaitAsync();
            Console.WriteLine("= waits");
            await never;
            """);
        await using ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs", "--id", "stopped"]);
        await WaitForLineAsync(run, "= waits");

        (await swarm.RunAsync("campaign", "cancel", "stopped")).AssertSuccess();

        Assert.Equal(ExitCode.Canceled, (await run.WaitAsync(Limit)).ExitCode);
        (await swarm.RunAsync("campaign", "run", "c.cs", "--id", "stopped"))
            .AssertEnded(ExitCode.Usage, "--continue stopped");
    }

    [RequiresTool("nats-server")]
    public async Task Each_firing_knows_its_time_and_a_template_that_reads_the_clock_is_warned()
    {
        TestSwarm swarm = await solo.UseAsync();
        string[] add = ["trigger", "add", "often", "c.cs", "--cron", "* * * * * *"];
        Write(swarm.Home, "c.Noop($\"day-{Trigger.Time.Day}\"); await c.DispatchAsync();");
        (await swarm.RunAsync(add)).AssertEnded(ExitCode.Usage, "runs only once", "Trigger.Time in a function");
        (await swarm.RunAsync("campaign", "run", "c.cs")).AssertEnded(ExitCode.Usage, "trigger add --cron");
        string steps = $$"""
            string log = "{{swarm.ExecutionLog}}";
            var seen = c.Step("function").Call(() => DateTime.UtcNow.Year > 0 ? Trigger.Time.ToUnixTimeSeconds() : 0);
            var same = c.Step("same").Bash($"(printenv SWARM_TRIGGER_TIME || echo none) > {Out("t")}").Repeatable();
            c.Step("script").Bash(
                $"echo - $(date -d $SWARM_TRIGGER_TIME +%s) $(cat {seen}) $(cat {same.Output}) >> {log}");
            await c.DispatchAsync();
            """;
        Write(swarm.Home, steps);

        Assert.DoesNotContain("DateTime", (await swarm.RunAsync(add)).AssertSuccess().Error);
        await Until.HoldsAsync(() => swarm.Executions().Count >= 2, Limit, "two firings");
        (await swarm.RunAsync("trigger", "pause", "often")).AssertSuccess();
        string[][] lines = [.. swarm.Executions().Select(line => line.Split(' '))];
        Write(swarm.Home, $"c.Noop(Name());\n{steps}\nstatic string Name() => $\"day-{{DateTime.Today.Day}}\";");
        CommandResult updated = await swarm.RunAsync("trigger", "update", "often", "c.cs");
        (await swarm.RunAsync("trigger", "remove", "often")).AssertSuccess();
        await swarm.WaitForEndAsync("last", "solo");

        Assert.All(lines, words => Assert.Equal([words[1], "none"], words[2..]));
        Assert.NotEqual(lines[0][1], lines[1][1]);
        Assert.Contains("the program reads DateTime.Today", updated.AssertSuccess().Error);
    }
}
