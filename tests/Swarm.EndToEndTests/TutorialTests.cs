using System.Text.RegularExpressions;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>
/// Runs the <c>sh</c> blocks of each tutorial in an empty folder. A <c>text</c> block shows the output of the block
/// before it: each of its lines must occur there, with "…" as a wildcard.
/// </summary>
public sealed partial class TutorialTests
{
    private const string Separator = "=== end of block ===";
    private const string NewLogin = "# after logging in again\n";

    private static readonly TimeSpan s_timeout = TimeSpan.FromMinutes(10);

    [RequiresTool("nats-server")]
    public Task First_campaign() => FollowAsync("first-campaign");

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public Task Sample_sheet() => FollowAsync("sample-sheet");

    // The simulator runs long enough for recompiling its hot code to pay.
    [Fact]
    [Trait("Tier", "Full")]
    public Task Experiment() =>
        FollowAsync("experiment", new KeyValuePair<string, string?>("DOTNET_TC_CallCounting", null));

    [Fact]
    [Trait("Tier", "Full")]
    public Task Own_policy() =>
        FollowAsync("own-policy", new KeyValuePair<string, string?>("DOTNET_TC_CallCounting", null));

    [RequiresTool(RequiresToolAttribute.ReplicatingNats)]
    [Trait("Tier", "Full")]
    public Task Three_hosts() => FollowAsync(
        "three-hosts",
        new KeyValuePair<string, string?>(
            "PATH",
            $"{SwarmBinary.Folder}:{Path.GetDirectoryName(Replicas.Server)}:"
            + Environment.GetEnvironmentVariable("PATH")));

    [RequiresTool("nats-server", "socat")]
    [Trait("Tier", "Full")]
    public Task Two_sites() => FollowAsync("two-sites");

    [RequiresTool("nats-server", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task Slurm_site()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        await FollowAsync("slurm", new KeyValuePair<string, string?>("SLURM_CONF", cluster.Configuration));
    }

    [RequiresTool("nats-server", "socat", "bwrap", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task Workers()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 4);
        await FollowAsync("workers", new KeyValuePair<string, string?>("SLURM_CONF", cluster.Configuration));
    }

    [RequiresTool("nats-server", "socat", "slurmctld", "slurmd", "munged", "sbatch")]
    [Trait("Tier", "Full")]
    public async Task Instrument_to_cluster()
    {
        await using SlurmCluster cluster = await SlurmCluster.StartAsync(nodes: 1);
        await using TestHome home = new();
        await FollowAsync(home, "instrument-to-cluster", [new("SLURM_CONF", cluster.Configuration)]);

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

    private static async Task FollowAsync(string tutorial, params KeyValuePair<string, string?>[] variables)
    {
        await using TestHome home = new();
        await FollowAsync(home, tutorial, variables);
    }

    private static async Task FollowAsync(TestHome home, string tutorial, KeyValuePair<string, string?>[] variables)
    {
        string page = await File.ReadAllTextAsync(
            Path.Combine(SwarmBinary.Repository, "docs", "tutorials", $"{tutorial}.md"));
        List<(string Commands, List<string> Expected)> steps = [];
        foreach (Match block in CodeBlock().Matches(page))
        {
            if (block.Groups["kind"].Value == "sh")
            {
                steps.Add((block.Groups["body"].Value, []));
            }
            else if (block.Groups["kind"].Value == "text")
            {
                steps[^1].Expected.AddRange(
                    block.Groups["body"].Value.Split('\n', StringSplitOptions.RemoveEmptyEntries));
            }
        }

        string all = "";
        foreach (string login in string.Concat(steps.Select(step => $"{step.Commands}echo '{Separator}'\n"))
            .Split(NewLogin))
        {
            // A logout hangs up the session's processes, and deletes the runtime folder.
            string script = home.File("tutorial.sh", $"exec 2>&1\n{login}\ntrap '' HUP; kill -HUP 0\n");
            await using ChildProgram shell = ChildProgram.Start(
                ["setsid", "--wait", "bash", "-e", "-o", "pipefail", script],
                [
                    .. home.Variables,
                    new("PATH", $"{SwarmBinary.Folder}:{Environment.GetEnvironmentVariable("PATH")}"),
                    .. variables,
                ],
                Directory.CreateDirectory(home.File("empty")).FullName);
            CommandResult result = await shell.WaitAsync(s_timeout);
            all += result.Output;
            Assert.True(result.ExitCode == 0, all);
            Directory.Delete(home.File("run"), recursive: true);
            Directory.CreateDirectory(home.File("run"));
        }

        Assert.Contains(steps, step => step.Expected.Count > 0);
        foreach ((var step, string output) in steps.Zip(all.Split(Separator)))
        {
            Assert.All(step.Expected, line => Assert.True(
                Regex.IsMatch(output, PatternOf(line)), $"'{line}' is not in the output of\n{step.Commands}{output}"));
        }
    }

    private static string PatternOf(string line) =>
        Regex.Replace(Regex.Escape(line.Trim()), @"(\\ )+", " +").Replace(" +… +", "…").Replace("…", ".*");

    [GeneratedRegex(@"^```(?<kind>\w*)\n(?<body>.*?)^```$", RegexOptions.Multiline | RegexOptions.Singleline)]
    private static partial Regex CodeBlock();
}
