using Xunit;
using Xunit.Abstractions;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>The forms of maps, and what the commands show of functions.</summary>
public sealed class FunctionSurfaceTests(SoloSwarm solo, ITestOutputHelper output)
    : IClassFixture<SoloSwarm>, IDisposable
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
            var nested = c.Step("nested").Call(() => Nest.Add());
            await c.DispatchAsync();
            Console.WriteLine($"= {string.Join(',', await parts)} {await count} {string.Join(',', await twice)}");
            Console.WriteLine($"= {await sum} {(await later).Single()} {(await none).Length} {await zero}");
            Console.WriteLine($"= {await notes}");
            await nested;
            static class Nest { public static int Add() => new Swarm.Sdk.Campaign("n").Step("n").Call(Add).Value; }
            """);

        Assert.Equal(["= 3,2 2 6,4", "= 5 3 0 0", "= 2"], LinesOf(result));
        Assert.Equal(1, result.ExitCode);
        Assert.Contains("4 failed", result.Output);
        Assert.Contains("a function cannot add steps", result.Error);
    }
}
