using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The commands of docs/authors/running.md, on the sample sheet example.</summary>
[Trait("Tier", "Full")]
public sealed class EverydayTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(3);

    [RequiresTool("nats-server")]
    public async Task A_campaign_is_planned_fails_is_fixed_and_resumed_and_gives_its_results()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "a");
        string example = Path.Combine(SwarmBinary.Repository, "campaigns", "sample-sheet");
        Directory.CreateDirectory(swarm.Home.File("reads"));
        foreach (string file in new[] { "campaign.cs", "samples.csv", "reads/s1.fa", "reads/s2.fa", "reads/s3.fa" })
        {
            File.Copy(Path.Combine(example, file), swarm.Home.File(file));
        }

        async Task<CommandResult> RunAsync(params string[] options)
        {
            await using ChildProgram run =
                swarm.Home.Start(["campaign", "run", "campaign.cs", .. options], TestPrograms.BuildVariables);
            return await run.WaitAsync(s_limit);
        }

        CommandResult plan = (await RunAsync("--dry-run", "--agnet", "b")).AssertSuccess();
        Assert.Contains("gc-s3", plan.Output, StringComparison.Ordinal);
        Assert.Contains("Did you mean '--agent'?", plan.Error, StringComparison.Ordinal);
        Assert.Empty((await swarm.JsonAsync("campaign", "list")).EnumerateArray());

        // A folder where a file is expected fails with every awk.
        File.Move(swarm.Home.File("reads/s2.fa"), swarm.Home.File("s2.fa"));
        Directory.CreateDirectory(swarm.Home.File("reads/s2.fa"));
        swarm.Home.File("reads/s2.fa/x", "");
        string first = (await RunAsync("--detach")).AssertSuccess().Output.Trim();
        CommandResult failed = await swarm.RunAsync("campaign", "watch", first);
        Assert.Equal(1, failed.ExitCode);
        Assert.Contains("'gc-s2' failed on a", failed.Output, StringComparison.Ordinal);
        Assert.Contains($"swarm activity logs {first}/gc-s2", failed.Output, StringComparison.Ordinal);
        Assert.Equal(
            "gc-s2", (await swarm.RunAsync("activity", "list", "--failed", "-o", "quiet")).AssertSuccess().Output);
        Assert.StartsWith(
            "[gc-s2] ", (await swarm.RunAsync("campaign", "logs", "--failed")).AssertSuccess().Output,
            StringComparison.Ordinal);

        Directory.Delete(swarm.Home.File("reads/s2.fa"), recursive: true);
        File.Move(swarm.Home.File("s2.fa"), swarm.Home.File("reads/s2.fa"));
        Assert.Contains("4 completed (2 reused)",
            (await RunAsync("--resume", "--results", "out")).AssertSuccess().Output,
            StringComparison.Ordinal);

        Assert.Equal(
            "s1\tliver\t62.5\ns2\theart, left ventricle\t25\ns3\tliver\t87.5\n",
            File.ReadAllText(swarm.Home.File("out/gc-content.tsv")));
        Assert.Equal(
            ["gc-s1", "gc-s3"],
            (await swarm.JsonAsync("activity", "list")).EnumerateArray()
                .Where(row => row.GetProperty("reused").GetBoolean())
                .Select(row => row.GetProperty("activity").GetString()));
        Assert.Contains(
            $"the result of campaign {first} was not reused",
            (await swarm.RunAsync("activity", "explain", "gc-s2")).AssertSuccess().Output,
            StringComparison.Ordinal);
        JsonElement listed = Assert.Single((await swarm.JsonAsync("data", "ls")).EnumerateArray());
        Assert.EndsWith("/table/gc-content.tsv", listed.GetProperty("reference").GetString(), StringComparison.Ordinal);
        (await swarm.RunAsync("data", "get", "last", "all", "--all")).AssertSuccess();
        Assert.Equal(4, Directory.GetFiles(swarm.Home.File("all"), "*", SearchOption.AllDirectories)
            .Count(file => Path.GetFileName(file) != ".swarm-results"));
        await AssertProvenanceAsync(swarm, first);

        string second = await swarm.DispatchAsync(
            "a", "cancel", "--bash", "slow", $"echo started; {swarm.RecordExecution}; {swarm.WaitFor("never")}",
            "--writes", "x",
            "--bash", "child", "true", "--reads", "slow", "--bash", "other", "echo fine");
        await using ChildProgram logs = swarm.Home.Start(["campaign", "logs", second, "--follow"]);
        await swarm.WaitForRunsAsync("slow", 1);
        Assert.True((await swarm.JsonAsync("campaign", "show")).TryGetProperty("expectedEndMicros", out _));
        (await swarm.RunAsync("activity", "cancel", $"{second}/slow")).AssertSuccess();
        Assert.Contains("[other] fine", (await logs.WaitAsync(s_limit)).Output, StringComparison.Ordinal);
        Assert.Equal(
            ["Canceled", "Skipped", "Completed"],
            (await swarm.JsonAsync("activity", "list")).EnumerateArray()
                .Select(row => row.GetProperty("state").GetString()));
    }

    private static async Task AssertProvenanceAsync(TestSwarm swarm, string first)
    {
        Task<CommandResult>[] commands =
        [
            swarm.RunAsync("data", "lineage", "out/gc-content.tsv"),
            swarm.RunAsync("data", "lineage", "last/table", "-o", "json"),
            swarm.RunAsync("data", "ls", "--where", "tissue=liver", "-o", "json"),
            swarm.RunAsync("campaign", "export", "--format", "prov"),
            swarm.RunAsync("campaign", "export", "--format", "ro-crate", "--to", "crate"),
        ];
        CommandResult[] results = [.. (await Task.WhenAll(commands)).Select(result => result.AssertSuccess())];

        Assert.Contains($"reused from {first}/gc-s1", results[0].Output, StringComparison.Ordinal);
        Assert.Equal(
            Enumerable.Range(1, 3).Select(sample => ".swarm-files" + swarm.Home.File($"reads/s{sample}.fa")),
            results[1].Json.GetProperty("rawInputs").EnumerateArray()
                .Select(row => row.GetProperty("reference").GetString()).Order(StringComparer.Ordinal));
        Assert.Equal(
            ["gc-s1", "gc-s3"],
            results[2].Json.EnumerateArray().Select(row => row.GetProperty("activity").GetString()));
        Assert.Equal(
            "liver",
            results[3].Json.GetProperty("activity").GetProperty($"run:{first}/gc-s1").GetProperty("meta:tissue")
                .GetString());
        Assert.Contains(
            "CreateAction", File.ReadAllText(swarm.Home.File("crate/ro-crate-metadata.json")),
            StringComparison.Ordinal);
    }
}
