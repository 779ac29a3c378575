using System.Runtime.InteropServices;
using Swarm.EndToEndTests.Support;
using Xunit;
using static Swarm.EndToEndTests.Support.FunctionRuns;

namespace Swarm.EndToEndTests;

/// <summary>The functions of a campaign file give the same values and failures in each place.</summary>
[Trait("Tier", "Full")]
public sealed class FunctionPlaceTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private const string Placed = """
        using Swarm.Sdk;
        var c = new Campaign("placed");
        double[] large = new double[5000];
        var copies = c.Step("copy").Map([1], n => large.Select(x => x + n).ToArray()).Configure(a => a PLACE);
        var sum = c.Step("sum").Call(all => all[0].Sum(), copies).Configure(a => a PLACE);
        var broken = c.Step("broken").Call(() => int.Parse("x")).Configure(a => a PLACE);
        c.Step("train").Call(() => File.WriteAllText("weights.bin", new string('w', large.Length * 100))) PLACE;
        await c.DispatchAsync();
        Console.WriteLine($"= {await sum}");
        await broken;
        """;

    internal const string Image = """
        mkdir -p r/bin r/tmp; cp -L /bin/sh r/bin
        cp -L --parents $(ldd /bin/sh "$0/libcoreclr.so" | grep -o '/\(usr/\)\?lib[^ ]* ' | sort -u) r
        tar -C r -cf image.tar .
        """;

    [RequiresTool("nats-server", "bwrap", AsOrdinaryUser = true)]
    public async Task In_a_sandbox()
    {
        await using TestHome home = new();
        await CheckPlaceAsync(home, ".With(\"sandbox\", \"yes\")", "--local");
    }

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", AsOrdinaryUser = true)]
    public async Task In_a_batch_job_by_a_profile()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a", new AgentLaunchOptions([], [new("SLURM_CONF", cluster.Configuration)], []));
        swarm.Home.File("site.yaml", "'*': {by: slurm}");
        await CheckPlaceAsync(swarm.Home, ".Priority(0)", "--profile", "site.yaml");
        Assert.Equal("slurm", (await swarm.JsonAsync("activity", "show", "sum")).GetProperty("plugin").GetString());
    }

    [RequiresTool("nats-server")]
    public async Task On_a_worker_that_copies_files()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("a", "--set", "workers.only=true");
        (await swarm.RunAsync("worker", "token", "--to", "token")).AssertSuccess();
        await using ChildProgram worker =
            swarm.Home.Start(["worker", "start", "--token-file", "token", "--scratch", "scratch", "--copy"]);
        await CheckPlaceAsync(swarm.Home, ".Priority(0)");
    }

    [RequiresTool("nats-server")]
    public async Task At_a_linked_site()
    {
        await using TestSwarm lab = TestSwarm.Empty(programs, output), centre = TestSwarm.Empty(programs, output);
        await Task.WhenAll(lab.FoundSiteAsync("instrument"), centre.FoundSiteAsync("hpc"));
        await lab.LinkAsync(centre, "centre");
        CommandResult result = await CheckValuesAsync(lab.Home, ".On(\"site:centre\")");
        Assert.Contains("They were deleted", result.Output);
        Assert.DoesNotContain("--leftovers", result.Output);
    }

    [RequiresTool("nats-server", "apptainer", AsOrdinaryUser = true)]
    public async Task In_a_container_that_has_only_glibc_and_libstdcxx()
    {
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        string settings = $"execution: {{containers: [{RequiresToolAttribute.Find("apptainer")}]}}";
        await swarm.AddAsync("a", "--config", swarm.Home.File("a.yaml", settings));
        await using ChildProgram make = ChildProgram.Start(
            ["sh", "-ec", Image, RuntimeEnvironment.GetRuntimeDirectory()], swarm.Home.Variables, swarm.Home.Folder);
        (await make.WaitAsync(Limit)).AssertSuccess();
        await CheckPlaceAsync(swarm.Home, ".Container(\"image.tar\")");
    }

    [RequiresTool("nats-server")]
    public async Task For_each_file_of_a_trigger()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "scope");
        string folder = Directory.CreateDirectory(Path.Combine(swarm.Founder.StateFolder, "data", "in")).FullName;
        string template = swarm.Home.File("template.cs", $$"""
            using Swarm.Sdk;
            var c = new Campaign("frames");
            var frame = Trigger.File;
            var numbers = c.Step("read").Call(() => File.ReadLines(frame.Path).Select(int.Parse).ToArray());
            var sum = c.Step("sum").Reduce(c.Step("square").Map(numbers, x => x * x), (a, b) => a + b);
            c.Step("record").Bash($"echo sum $(cat {sum}) scope >> {{swarm.ExecutionLog}}");
            await c.DispatchAsync();
            Console.WriteLine(await sum);
            """);
        (await swarm.RunAsync("trigger", "add", "frames", template, "--watch", "scope://in", "--settle", "100ms"))
            .AssertSuccess();

        File.Move(swarm.Home.File("frame", "1\n2\n"), Path.Combine(folder, "first"));
        File.Move(swarm.Home.File("frame", "3\n4\n"), Path.Combine(folder, "second"));
        await swarm.WaitForRunsAsync("sum", 2);

        Assert.Equal(["sum 25 scope", "sum 5 scope"], swarm.Executions().Order(StringComparer.Ordinal));
    }

    private static async Task CheckPlaceAsync(TestHome home, string setting, params string[] flags) => Assert.Equal(
        new() { ["train/weights.bin"] = new string('w', 500_000) },
        await LeftoverTests.FetchAsPrintedAsync(home, await CheckValuesAsync(home, setting, flags)));

    private static async Task<CommandResult> CheckValuesAsync(TestHome home, string setting, params string[] flags)
    {
        CommandResult result = await RunAsync(home, Placed.Replace(" PLACE", setting), flags);

        Assert.Contains("System.FormatException in c.cs:6: ", result.Error);
        Assert.Equal(["= 5000"], LinesOf(result));
        Assert.Contains("it left files that are not outputs: 'weights.bin'.", result.Output);
        return result;
    }
}
