using Swarm.EndToEndTests.Support;
using Xunit;
using Xunit.Abstractions;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>What a function's code, static data and captured values mean for reuse and for warm hosts.</summary>
public sealed class FunctionCodeTests(SoloSwarm solo, ITestOutputHelper output) : IClassFixture<SoloSwarm>, IDisposable
{
    public void Dispose() => solo.WriteLogs(output);

    [RequiresTool("nats-server")]
    public async Task A_fix_is_named_and_tried_on_the_old_inputs_and_only_it_runs_again()
    {
        TestSwarm swarm = await solo.UseAsync();
        string broken = $$"""
            var c = new Swarm.Sdk.Campaign("edit");
            // Nothing yet.
            var runs = c.Step("simulate").Map([1, 2, 3], seed => Simulate(seed));
            var mean = c.Step("mean").Call(Mean, runs, args.Length);
            await c.DispatchAsync();
            Console.WriteLine($"= {await mean}");
            static int Simulate(int seed) { File.AppendAllText("{{swarm.ExecutionLog}}{seed}", "x"); return seed * 2; }
            static int Mean(int[] all, int offset) => (all.Sum() / all[3]) + offset;
            """.Replace("AppendAllText(", "AppendAllText($");
        string repaired = broken.Replace("all[3]", "all.Length")
            .Replace("// Nothing yet.", "Console.WriteLine(args.Count(word => word == c.Name));");
        Assert.Equal(1, (await RunAsync(swarm.Home, broken, "--", "one")).ExitCode);

        CommandResult plan = await RunAsync(swarm.Home, repaired, "--dry-run", "--resume", "--", "one");
        CommandResult tried = await swarm.RunAsync("activity", "debug", "mean", "--run", "--code", "c.cs");
        CommandResult resumed = await RunAsync(swarm.Home, repaired, "--resume", "--", "one");

        Assert.Contains("the code of 'Mean' changed", plan.Output);
        tried.AssertSuccess();
        Assert.Equal("5\n", File.ReadAllText(swarm.Home.File("debug-mean/view/mean/value.json")));
        Assert.Equal(["= 5"], LinesOf(resumed));
        Assert.All([1, 2, 3], seed => Assert.Equal("x", File.ReadAllText($"{swarm.ExecutionLog}{seed}")));
    }
}
