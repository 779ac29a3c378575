using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>A user runs pipelines in project folders, such as tumour/normal with one broken sample.</summary>
[Trait("Tier", "Full")]
public sealed class PipelineTests(TestPrograms programs) : IClassFixture<TestPrograms>
{
    private const string ByHand = """
        bowtie2-build -q genome.fa genome
        for s in P1_N P1_T; do
          for l in L001 L002; do
            bowtie2 -x genome -1 reads/${s}_${l}_R1.fq.gz -2 reads/${s}_${l}_R2.fq.gz --rg-id $s.$l --rg SM:$s |
              samtools fixmate -m - - | samtools sort -o $s.$l.bam
          done
          samtools merge - $s.L00?.bam | samtools markdup - $s.bam
          samtools index $s.bam
        done
        bcftools mpileup -Ou -f genome.fa P1_N.bam P1_T.bam | bcftools call -mv | bcftools view -H -i 'QUAL>=20' |
          cut -f 1-5
        """;

    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(4);
    private static readonly string s_pipeline = Path.Combine(SwarmBinary.Repository, "campaigns", "tumour-normal");

    [RequiresTool(
        "nats-server", "bowtie2", "samtools", "bcftools", "/usr/share/doc/bowtie2/examples/reads/longreads.fq.gz")]
    [Trait("Run", "CI")]
    public async Task The_others_get_their_results_and_a_resume_fills_the_gaps()
    {
        await using TestHome home = new();
        await ShellAsync(home, $"{s_pipeline}/example-data.sh .");
        string broken = home.File("reads/P2_R_L002_R1.fq.gz");
        File.Move(broken, $"{broken}.good");
        File.WriteAllText(broken, "not reads");

        string help = (await RunAsync(home, "--help")).AssertSuccess().Output;
        Assert.Contains("--min_qual N", help, StringComparison.Ordinal);
        string sheet = File.ReadAllText(home.File("samples.csv"));
        home.File("samples.csv", sheet.Replace("normal", "nromal", StringComparison.Ordinal));
        (await RunAsync(home, "--params", "params.yaml")).AssertRefused(2, "Line 2 of", "needs one 'normal'");
        home.File("samples.csv", sheet.Replace("tumour", "tumor", StringComparison.Ordinal));
        File.AppendAllText(Assert.Single(Directory.GetFiles(home.Folder, "*.bed")), "\n");
        CommandResult first = await RunAsync(home, "--params", "params.yaml", "--results", "out");

        Assert.True(first.ExitCode == 1, first.Output + first.Error);
        Assert.Equal(["P1_N", "P1_T", "P1_T_vs_P1_N", "P2_N", "P2_T", "P2_T_vs_P2_N"], FoldersOf(home));
        Assert.Equal("Missing: flagstat-P2_R stats-P2_R_vs_P2_N", File.ReadLines(home.File("out/report.txt")).Last());
        Assert.Equal(
            await ShellAsync(home, ByHand),
            await ShellAsync(home, "bcftools view -H out/P1_T_vs_P1_N/P1_T_vs_P1_N.vcf.gz | cut -f 1-5"));

        File.Move($"{broken}.good", broken, overwrite: true);
        (await RunAsync(home, "--params", "params.yaml", "--results", "out", "--resume")).AssertSuccess();

        Assert.Equal(
            ["P1_N", "P1_T", "P1_T_vs_P1_N", "P2_N", "P2_R", "P2_R_vs_P2_N", "P2_T", "P2_T_vs_P2_N"], FoldersOf(home));
        Assert.Equal("Missing:", File.ReadLines(home.File("out/report.txt")).Last());
        JsonElement shown = (await home.RunAsync("campaign", "show", "--local", "-o", "json")).Json;
        Assert.Equal(28, shown.GetProperty("reused").GetInt32());
        string source = (await home.RunAsync("campaign", "source", "--local")).AssertSuccess().Output;
        Assert.All(
            ["--params params.yaml", "min_qual: 20", "c.Step(\"index\")"],
            (string expected) => Assert.Contains(expected, source, StringComparison.Ordinal));
    }

    [RequiresTool("nats-server", "tmux")]
    public async Task Each_project_folder_resumes_its_own_run_and_the_listing_names_the_places()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, null, "a");
        string pipeline = swarm.Home.File("copy.cs", """
            using Swarm.Sdk;
            var c = new Campaign("copy");
            c.Step("copy").Bash($"cp {new UserFile("name")} {StepFile.Result("names/copy.txt")}");
            await c.DispatchAsync();
            """);
        string first = (await RunInAsync("liver")).GetProperty("id").GetString()!;
        await RunInAsync("lung");

        JsonElement resumed = await RunInAsync("liver", "--resume");

        Assert.Equal(first, resumed.GetProperty("resumedFrom").GetString());
        Assert.Equal(1, resumed.GetProperty("reused").GetInt32());
        Assert.Equal("names/copy.txt", (await swarm.JsonAsync("data", "ls"))[0].GetProperty("savedAs")[0].GetString());
        await using TestTerminal terminal = await TestTerminal.StartSwarmAsync(swarm.Home, "data", "ls");
        Assert.Matches("^names/copy.txt +copy +5 B +a *$", (await terminal.WaitForTextAsync("5 B"))[1]);

        async Task<JsonElement> RunInAsync(string project, params string[] more)
        {
            File.WriteAllText($"{Directory.CreateDirectory(swarm.Home.File(project)).FullName}/name", project);
            await using ChildProgram run = swarm.Home.Start(
                new AgentLaunchOptions(["env", "-C", project], TestPrograms.BuildVariables, []),
                ["campaign", "run", pipeline, .. more]);
            (await run.WaitAsync(s_limit)).AssertSuccess();
            return await swarm.JsonAsync("campaign", "show");
        }
    }

    private static IEnumerable<string> FoldersOf(TestHome home) =>
        new DirectoryInfo(home.File("out")).GetDirectories().Select(one => one.Name).Order(StringComparer.Ordinal);

    private static async Task<CommandResult> RunAsync(TestHome home, params string[] arguments)
    {
        await using ChildProgram run = home.Start(
            ["campaign", "run", Path.Combine(s_pipeline, "campaign.cs"), "--local", .. arguments],
            TestPrograms.BuildVariables);
        return await run.WaitAsync(s_limit);
    }

    private static async Task<string> ShellAsync(TestHome home, string script)
    {
        await using ChildProgram shell =
            ChildProgram.Start(["/bin/bash", "-ec", script], AmbientEnvironment.Variables, home.Folder);
        return (await shell.WaitAsync(s_limit)).AssertSuccess().Output;
    }
}
