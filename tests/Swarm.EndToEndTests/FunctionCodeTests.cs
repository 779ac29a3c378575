using Swarm.EndToEndTests.Support;
using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>What a function's code, static data and captured values mean for reuse and for warm hosts.</summary>
[Collection<ProgramCollection>]
public sealed class FunctionCodeTests(SoloSwarm solo, ITestOutputHelper output) : IDisposable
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

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_process_loads_a_captured_value_once_and_a_call_that_changes_it_fails()
    {
        TestSwarm swarm = await solo.UseAsync();

        CommandResult result = await RunAsync(swarm.Home, """
            var c = new Swarm.Sdk.Campaign("kept");
            double[] array = new double[100_000], twin = new double[100_000];
            List<int[]> rows = [.. Enumerable.Range(0, 3000).Select(i => new[] { i })];
            int[][] shared = [.. rows];
            var seen = c.Step("first").Call(() => new List<string>());
            for (int i = 0; i < 4; i++)
            {
                int[] own = [i];
                seen = c.Step("use", i).Call(
                    (all, row) => all.Append($"{Environment.ProcessId} {Id(array)} {Id(rows)} "
                        + $"{array != twin && rows.IndexOf(row) == own[0] && shared[7] == rows[7]}").ToList(),
                    seen,
                    rows[i]);
            }

            var changed = c.Step("change").Call(all => array[^1] = all.Count, seen);
            await c.DispatchAsync();
            Console.WriteLine($"= {string.Join(',', (await seen).Distinct().Select(one => one.Split(' ')[^1]))}");
            static int Id(object one) => System.Runtime.CompilerServices.RuntimeHelpers.GetHashCode(one);
            """);

        Assert.Equal(["= True"], LinesOf(result));
        Assert.Contains("has changed the captured 'array'", result.Output);
    }

    [RequiresTool("nats-server", "dotnet")]
    [Trait("Tier", "Full")]
    public async Task A_package_comes_whole_and_may_be_another_version_of_one_that_the_sdk_uses()
    {
        TestSwarm swarm = await solo.UseAsync();
        TestHome home = swarm.Home;
        Array.ForEach(["p/lib", "p/app"], folder => Directory.CreateDirectory(home.File(folder)));
        home.File("p/lib/Words.de.resx", """<root><data name="yes"><value>ja</value></data></root>""");
        home.File("p/lib/table.txt", "42");
        home.File("p/lib/Google.Protobuf.csproj", """
            <Project Sdk="Microsoft.NET.Sdk">
              <PropertyGroup><TargetFramework>net11.0</TargetFramework><Version>99.0.0</Version></PropertyGroup>
              <ItemGroup><None Update="table.txt" Link="data/table.txt" CopyToOutputDirectory="Always" /></ItemGroup>
            </Project>
            """);
        home.File("p/lib/Tool.cs", """
            using System.IO;
            public static class Tool
            {
                static readonly System.Reflection.Assembly s_own = typeof(Tool).Assembly;
                static readonly string s_base = System.AppContext.BaseDirectory;
                public static string Describe(int unused) => string.Join(
                    ' ',
                    s_own.GetName().Version.Major,
                    File.ReadAllText($"{s_base}data/table.txt"),
                    File.ReadAllText($"{Path.GetDirectoryName(s_own.Location)}/data/table.txt"),
                    new System.Resources.ResourceManager("Google.Protobuf.Words", s_own).GetString("yes", new("de")));
            }
            """);
        home.File("p/app/c.cs", """
            #:project ../lib/Google.Protobuf.csproj
            #:property PredefinedCulturesOnly=false
            var c = new Swarm.Sdk.Campaign("whole");
            var all = c.Step("use").Map(Enumerable.Range(0, 20), n => (Tool.Describe(n), Environment.ProcessId))
                .Configure(a => a.Env("DOTNET_SYSTEM_GLOBALIZATION_PREDEFINED_CULTURES_ONLY", "false"));
            await c.DispatchAsync();
            Console.WriteLine($"= {Tool.Describe(0)}");
            Console.WriteLine($"= {(await all).Select(one => one.Item1).Distinct().Single()}");
            Console.WriteLine($"= warm {(await all).Distinct().Count() < 20}");
            """);

        await using ChildProgram program = home.Start(["campaign", "run", "p/app/c.cs"]);
        CommandResult result = (await program.WaitAsync(Limit)).AssertSuccess();

        Assert.Equal(["= 99 42 42 ja", "= 99 42 42 ja", "= warm True"], LinesOf(result));
        Assert.DoesNotContain("warning", result.Output + result.Error, StringComparison.OrdinalIgnoreCase);
    }
}
