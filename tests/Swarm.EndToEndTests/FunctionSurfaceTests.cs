using Swarm.EndToEndTests.Support;
using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>The forms of maps, and what the commands show of functions.</summary>
[Collection<ProgramCollection>]
public sealed class FunctionSurfaceTests(SoloSwarm solo, ITestOutputHelper output) : IDisposable
{
    public void Dispose() => solo.WriteLogs(output);

    [RequiresTool("nats-server")]
    public async Task Maps_go_on_with_their_survivors_and_need_no_result()
    {
        TestSwarm swarm = await solo.UseAsync();
        string notes = Directory.CreateDirectory(swarm.Home.File("notes")).FullName;

        CommandResult result = await RunAsync(swarm.Home, $$"""
            var c = new Swarm.Sdk.Campaign("survivors");
            var parts = c.Step("part").Map([4, 0, 6], n => 12 / n).Survivors();
            var count = c.Step("count").Call(all => all.Length, parts);
            var twice = c.Step("twice").Map(parts, n => 2 * n);
            var sum = c.Step("sum").Reduce(parts, (a, b) => a + b);
            var later = c.Step("later").Map(twice, n => 6 / (n - 4)).Survivors();
            var none = c.Step("none").Map([0], n => 1 / n).Survivors();
            var zero = c.Step("zero").Call(all => all.Length, none);
            var noted = c.Step("note").Map(twice, n => File.WriteAllText($"{{notes}}/{n}", ""));
            var tried = c.Step("try").Map([1], async n => await Task.Delay(n)).Survivors();
            var notes = c.Step("notes").Call(() => Directory.GetFiles("{{notes}}").Length)
                .Configure(a => a.After(noted, tried));
            var each = new[] { 2, 0, 3 }.Select(n => c.Step("each", n).Call(x => 6 / x, n)).ToList();
            var next = c.Step("next").Map(each, n => n + 1).Survivors();
            var whole = c.Step("whole").Map(each.Take(1), future => future.Value);
            var nested = c.Step("nested").Call(() => Nest.Add());
            await c.DispatchAsync();
            Console.WriteLine($"= {string.Join(',', await parts)} {await count} {string.Join(',', await twice)}");
            Console.WriteLine($"= {await sum} {(await later).Single()} {(await none).Length} {await zero}");
            Console.WriteLine($"= {await notes} {string.Join(',', await next)} {(await whole).Single()}");
            await nested;
            static class Nest { public static int Add() => new Swarm.Sdk.Campaign("n").Step("n").Call(Add).Value; }
            """);

        Assert.Equal(["= 3,2 2 6,4", "= 5 3 0 0", "= 2 4,3 3"], LinesOf(result));
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("5 failed", result.Output);
        Assert.Contains("a function cannot add steps", result.Error);
    }

    [RequiresTool("nats-server")]
    public async Task A_run_shows_what_functions_print_and_activity_show_describes_a_call()
    {
        TestSwarm swarm = await solo.UseAsync();
        string file = swarm.Home.File("c.cs", $$"""
            var c = new Swarm.Sdk.Campaign("talk");
            string token = c.Parameter("api-token", "for the archive", "dummyabc123");
            var slow = c.Step("slow").Call(() =>
            {
                Console.WriteLine("waiting");
                return SpinWait.SpinUntil(() => File.Exists("{{swarm.Home.File("seen")}}"), -1) ? 3 : 0;
            });
            var fit = c.Step("fit").Call(Fit, slow, token);
            int[] more = [1, 2];
            var sum = c.Step("sum").Call(async () => await Task.FromResult(slow.Value + more.Sum()));
            await c.DispatchAsync();
            Console.WriteLine($"= {await fit}");
            static string Fit(int epochs, string login)
            {
                Console.Error.Write($"0%\r{epochs} epochs\a");
                return $"<b>{epochs}</b>";
            }
            """);

        await using ChildProgram run = swarm.Home.Start(["campaign", "run", "c.cs"]);
        await Until.HoldsAsync(() => run.Error.Contains("[slow] waiting") || run.HasExited, Limit, "it is followed");
        swarm.Open("seen");
        CommandResult result = (await run.WaitAsync(Limit)).AssertSuccess();

        Assert.Equal(["[slow] waiting", @"[fit] 3 epochs\x07"], run.Error.Where(line => line.StartsWith('[')));
        Assert.Contains(run.Error, line => line.Contains("slow Completed"));
        Assert.DoesNotContain(run.Error, line => line.Contains(" Queued") || line.Contains(" Assigned"));
        Assert.Equal(
            ["=", "activities", "id", "state", "took"],
            result.Output.Split('\n').Select(line => line.Split(' ')[0]).Order(StringComparer.Ordinal));
        Assert.Equal(
            [
                "method Fit", "source c.cs:14", "arguments epochs = the value of 'slow', login = ***",
                "value \"<b>3</b>\"",
            ],
            await ShowAsync("fit"));

        // A comment moves the lines, and runs nothing again. A file that a function names would, if it had appeared.
        File.Delete(swarm.Home.File("seen"));
        swarm.Home.File("c.cs", $"// A comment.\n{File.ReadAllText(file)}");
        CommandResult resumed = await swarm.Home.RunAsync("campaign", "run", "c.cs", "--resume", "-o", "json");

        Assert.Contains("\"reused\":3", resumed.AssertSuccess().Output);
        Assert.Equal(
            ["method lambda", "source c.cs:11", "arguments slow = the value of 'slow', more = [1, 2]", "value 6"],
            await ShowAsync("sum"));

        async Task<IEnumerable<string>> ShowAsync(string activity)
        {
            string shown = (await swarm.Home.RunAsync("activity", "show", "last", activity)).AssertSuccess().Output;
            Assert.All([".swarm-", "SWARM_"], noise => Assert.DoesNotContain(noise, shown));
            return shown.Split('\n').Select(line => line.Split(' ', 2, StringSplitOptions.TrimEntries))
                .Where(field => field[0] is "method" or "source" or "arguments" or "value")
                .Select(field => string.Join(' ', field));
        }
    }
}
