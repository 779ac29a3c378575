using Xunit;

namespace Swarm.EndToEndTests.Tutorials;

/// <summary>The tutorials that link an instrument to a cluster.</summary>
public sealed class InstrumentTutorialTests
{
    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch", RequiresToolAttribute.SoftIoc)]
    [Trait("Tier", "Full")]
    public async Task A_model_steers_an_instrument()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        await using TestHome home = new();
        string conda = Path.GetDirectoryName(RequiresToolAttribute.Find(RequiresToolAttribute.SoftIoc))!;
        string path = $"{SwarmBinary.Folder}:{conda}:{Environment.GetEnvironmentVariable("PATH")}";

        await Tutorial.FollowAsync(
            home, "steer-an-instrument", [new("SLURM_CONF", cluster.Configuration), new("PATH", path)]);

        Assert.All(
            Directory.GetFiles(Path.Combine(SwarmBinary.Repository, "campaigns", "peak")),
            file => Assert.Equal(
                File.ReadAllText(file), File.ReadAllText(home.File($"empty/{Path.GetFileName(file)}"))));
    }

    [RequiresTool("nats-server", "socat", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task Instrument_to_cluster()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        await using TestHome home = new();
        await Tutorial.FollowAsync(home, "instrument-to-cluster", [new("SLURM_CONF", cluster.Configuration)]);

        List<string> jobs = [];
        foreach (string result in Directory.GetFiles(home.File("empty/out"), "steps.txt", SearchOption.AllDirectories))
        {
            // A second job that had started afresh would have done every step itself.
            string[][] steps = [.. File.ReadLines(result).Select(line => line.Split(' '))];
            Assert.Equal(Enumerable.Range(1, 24).Select(step => $"{step}"), steps.Select(step => step[0]));
            Assert.Equal(["1", "2"], steps.Select(step => step[2]).Distinct());
            jobs.AddRange(steps.Select(step => step[3]).Distinct());
        }

        Assert.Equal(4, jobs.Count);
        Assert.Equal(jobs.Order(), (await cluster.RunAsync("squeue", "-h", "-t", "all", "-o", "%i")).Split().Order());

        // Every line of a raw file has this word, so a part of one is found too.
        string[] raw =
        [
            .. Directory.EnumerateFiles(home.Folder, "*", SearchOption.AllDirectories).Where(
                file => new FileInfo(file) is { Length: > 0, LinkTarget: null }
                    && File.ReadAllBytes(file).AsSpan().IndexOf("donor-"u8) >= 0),
        ];
        string[] atLab = [home.File("empty/lab/"), $"{home.StateOf("scope")}/", home.File("tutorial.sh")];
        Assert.Contains(home.File("empty/lab/runs/run-1/raw.txt"), raw);
        Assert.All(raw, file => Assert.Contains(atLab, place => file.StartsWith(place, StringComparison.Ordinal)));
    }
}
