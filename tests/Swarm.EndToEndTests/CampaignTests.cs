using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The campaigns of this repository at sites of several kinds, with the same results everywhere.</summary>
[Trait("Needs", "Demo")]
[Trait("Tier", "Full")]
public sealed class CampaignTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(4);

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch", "dask")]
    public async Task The_microscopy_scores_are_the_same_with_every_engine()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("instrument");
        await swarm.AddAsync("hpc", Place(cluster, "cores=4"));
        await swarm.AddAsync("repository");
        await CheckoutBuild.InstallMicroscopyAsync(swarm["instrument"]);

        foreach (string engine in new[] { "map", "slurm", "dask" })
        {
            await RunAsync(swarm, "microscopy", "--models", "2", "--engine", engine);
            string scores = swarm.Home.File($"{engine}.csv");
            (await swarm.RunAsync("data", "get", "last/select/best/scores.csv", scores)).AssertSuccess();
            Assert.Equal(3, File.ReadAllLines(scores).Length);
            Assert.Equal(File.ReadAllText(swarm.Home.File("map.csv")), File.ReadAllText(scores));
        }
    }

    [RequiresTool(
        "nats-server", "slurmctld", "slurmd", "munged", "sbatch", "sshd", "rsync", "bowtie2", "samtools", "bcftools",
        "/usr/share/doc/bowtie2/examples/reads/longreads.fq.gz")]
    public async Task The_variants_match_the_reference_script_across_different_sites()
    {
        SlurmCluster cluster = await SharedSlurm.GetAsync();
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await using SshServer archive = await SshServer.StartAsync(swarm.Home);
        await using ChildProgram byHand = ChildProgram.Start(
            ["/bin/bash", "-c", $"cp -rL /usr/share/doc/bowtie2/examples {archive.Files}/ && ./by-hand.sh $0",
                swarm.Home.File("by-hand")],
            AmbientEnvironment.Variables,
            Path.Combine(SwarmBinary.Repository, "campaigns", "variant-calling"));
        (await byHand.WaitAsync(s_limit)).AssertSuccess();
        await swarm.AddAsync("instrument", Place(null, ["plugins.0=shell", .. archive.Settings]));
        await swarm.AddAsync("hpc", Place(cluster, ["cores=4", .. archive.Settings]));

        await RunAsync(swarm, "variant-calling", "--engine", "slurm", "--archive", archive.Ref);
        Assert.Equal(
            File.ReadAllBytes(swarm.Home.File("by-hand/lambda.vcf")),
            File.ReadAllBytes(Path.Combine(archive.Files, "published", "lambda.vcf")));
    }

    [RequiresTool("nats-server", "mProjectPP")]
    public async Task The_mosaic_equals_the_one_from_the_loops_of_montage()
    {
        await using TestSwarm swarm = await TestSwarm.StartAsync(programs, output, "instrument", "hpc");
        await using ChildProgram byHand = ChildProgram.Start(
            [Path.Combine(SwarmBinary.Repository, "campaigns", "montage", "by-hand.sh"), swarm.Home.File("by-hand")],
            AmbientEnvironment.Variables);
        (await byHand.WaitAsync(s_limit)).AssertSuccess();

        await RunAsync(swarm, "montage");

        (await swarm.RunAsync("data", "get", "last", swarm.Home.File("results"))).AssertSuccess();
        Assert.All(["mosaic.fits", "mosaic.png"], (string name) => Assert.Equal(
            File.ReadAllBytes(swarm.Home.File($"by-hand/{name}")),
            File.ReadAllBytes(swarm.Home.File($"results/{name}"))));
        Assert.Equal(
            File.ReadLines(swarm.Home.File("by-hand/overlaps.tbl")).Count(line => line[0] == ' '),
            (await swarm.WaitForEndAsync("last", "instrument")).Activities
                .Count(name => name.StartsWith("fit.pair.", StringComparison.Ordinal)));
    }

    [RequiresTool("nats-server", "dask")]
    public async Task The_zambeze_example_passes_its_folders_between_three_agents()
    {
        // The plugins make each reader run on another agent than its writer.
        await using TestSwarm swarm = TestSwarm.Empty(programs, output);
        await swarm.AddAsync("instrument", Place(null, "aliases.0=A", "plugins.0=shell", "plugins.1=python"));
        await swarm.AddAsync("hpc", Place(null, "aliases.0=B", "plugins.0=dask"));
        await swarm.AddAsync("repository", Place(null, "aliases.0=C", "plugins.0=transfer"));
        string At(string agent, string path) => Path.Combine(swarm[agent].StateFolder, "data", path);
        foreach ((string agent, string alias) in new[] { ("instrument", "A"), ("hpc", "B") })
        {
            Array.ForEach(
                Directory.GetFiles(Path.Combine(SwarmBinary.Repository, "campaigns", "zambeze", alias)),
                file => File.Copy(file, At(agent, Path.GetFileName(file))));
        }

        await RunAsync(swarm, "zambeze");

        Assert.Equal(
            """{"threshold": 50, "errors": 0, "pixels": 400}""",
            File.ReadAllText(At("repository", "user/repository/best.json")));
    }

    private static async Task RunAsync(TestSwarm swarm, string campaign, params string[] arguments)
    {
        string program = Path.Combine(SwarmBinary.Repository, "campaigns", campaign, "campaign.cs");
        await using ChildProgram run = swarm.Home.Start(
            ["campaign", "run", program, "--agent", "instrument", "--", .. arguments], TestPrograms.BuildVariables);
        (await run.WaitAsync(s_limit)).AssertSuccess();
    }

    private static AgentLaunchOptions Place(SlurmCluster? cluster, params string[] settings) => new(
        [],
        cluster is null ? [] : [new("SLURM_CONF", cluster.Configuration)],
        [.. settings.SelectMany(setting => new[] { "--set", setting })]);
}
