using System.Security.Cryptography;
using System.Text.RegularExpressions;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>Runs demo.sh in a temporary folder with the binaries under test.</summary>
[Trait("Needs", "Demo")]
[Trait("Tier", "Full")]
public sealed partial class DemoTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(4);

    private readonly TestHome _home = new();

    private string TemporaryFolder => _home.File("tmp");

    public async ValueTask InitializeAsync()
    {
        Directory.CreateDirectory(TemporaryFolder);
        await CheckoutBuild.BuildDemoAsync();
    }

    public ValueTask DisposeAsync() => _home.DisposeAsync();

    [RequiresTool("nats-server", "rsync", "ssh", "chattr", "bowtie2", "samtools", "bcftools", "convert")]
    [Trait("Run", "CI")]
    public async Task It_shows_what_was_published_and_leaves_nothing_behind()
    {
        await using ChildProgram demo = Start();
        CommandResult end = await demo.WaitAsync(s_limit);
        output.WriteLine(end.Output);
        end.AssertSuccess();

        Assert.Matches("ACTIVITY +# +STATE +AGENT +ATTEMPTS +WAITED +STAGED +RAN", end.Output);
        IEnumerable<string> trained = Enumerable.Range(1, 12).Select(number => $"train-model-{number:00}");
        Assert.All(
            ["simulate", .. trained, "select", "publish"],
            row => Assert.Matches($"(?m)^{row} +[0-9]+ +Completed +(instrument|hpc|repository) ", end.Output));

        MatchCollection published = PublishedFile().Matches(end.Output);
        Assert.Equal(3, published.Count);
        Assert.All(published, file => Assert.Equal(
            file.Groups[1].Value, Convert.ToHexStringLower(SHA256.HashData(File.ReadAllBytes(file.Groups[2].Value)))));
        Assert.Matches("(?m)^  durability +[a-zA-Z]", end.Output);
        string picture = Picture().Match(end.Output).Groups[1].Value;
        Assert.Equal("PNG"u8.ToArray(), File.ReadAllBytes(picture)[1..4]);
        Assert.EndsWith($"  report      {_home.File("demo")}/report.html", end.Output);
        Assert.Contains("train-model-12", File.ReadAllText(_home.File("demo/report.html")));
        AssertNothingLeft();
    }

    [RequiresTool("nats-server", "rsync", "ssh", "chattr", "bowtie2", "samtools", "bcftools", "convert")]
    public async Task An_interrupted_demo_with_a_dashboard_leaves_nothing_behind()
    {
        await using ChildProgram demo = Start("--dashboard");
        await Until.HoldsAsync(
            () => demo.HasExited
                || demo.Error.Any(line => line.Contains("train-model-03 Running", StringComparison.Ordinal)),
            s_limit,
            "a detector is being trained");
        Assert.False(demo.HasExited, string.Join('\n', [.. demo.Output, .. demo.Error]));
        Assert.NotEmpty(_home.ProcessIds());
        using HttpClient browser = new(new HttpClientHandler { UseProxy = false });
        Uri dashboard =
            new(demo.Output.Single(line => line.StartsWith("  dashboard ", StringComparison.Ordinal))[14..]);
        Assert.Contains("microscopy", await browser.GetStringAsync(dashboard));
        Signals.InterruptGroup(demo.ProcessId);

        Assert.Equal(130, (await demo.WaitAsync(s_limit)).ExitCode);
        AssertNothingLeft();
    }

    [RequiresTool(
        "nats-server", RequiresToolAttribute.ReplicatingNats, "rsync", "ssh", "chattr", "bowtie2", "samtools",
        "bcftools",
        "convert")]
    public async Task The_campaign_completes_although_the_founder_is_killed()
    {
        // The kill follows the first model, so the others, the selection and the publication come after it.
        await using ChildProgram demo = Start("--kill-founder", "--models", "6");

        CommandResult end = (await demo.WaitAsync(s_limit)).AssertSuccess();

        Assert.Matches("(?s)Killed the founder.*\npublish +[0-9]+ +Completed .*hpc is offline", end.Output);
        Assert.Equal(3, PublishedFile().Count(end.Output));
        AssertNothingLeft();
    }

    [RequiresTool("nats-server", "rsync", "ssh", "chattr", "bowtie2", "samtools", "bcftools", "convert")]
    public async Task The_closed_loop_beats_the_raster_although_the_host_of_its_program_is_killed()
    {
        await using ChildProgram demo = Start("--steer");

        CommandResult end = (await demo.WaitAsync(s_limit)).AssertSuccess();

        Assert.Matches(@"(?s)program runs on (\w+)\n.*Killed \1 .*program runs on (?!\1)", end.Output);
        Assert.Contains("77 measurements, mean error 0.020\nRaster: 81 measurements, mean error 0.033", end.Output);
        Assert.Equal(
            File.ReadAllText(Path.Combine(SwarmBinary.Repository, "campaigns/closed-loop/comparison.svg")),
            File.ReadAllText(_home.File("demo/results/comparison.svg")));
        AssertNothingLeft();
    }

    // A test run started in the background ignores SIGINT, and the demo would inherit that.
    private ChildProgram Start(params string[] arguments) => ChildProgram.Start(
        ["setsid", "env", "--default-signal=INT", "./demo.sh", .. arguments],
        [
            .. _home.Variables,
            new("DEMO_HOME", _home.File("demo")),
            CheckoutBuild.DemoConfiguration,
            new("BROWSER", "true"),
            new("TMPDIR", TemporaryFolder),
        ],
        SwarmBinary.Repository);

    private void AssertNothingLeft()
    {
        Assert.Empty(_home.ProcessIds());
        Assert.Empty(Directory.EnumerateFileSystemEntries(TemporaryFolder, "swarm-*"));
    }

    [GeneratedRegex("^  ([0-9a-f]{64})  (.+)$", RegexOptions.Multiline)]
    private static partial Regex PublishedFile();

    [GeneratedRegex(@"^  picture +(\S.*\.png)$", RegexOptions.Multiline)]
    private static partial Regex Picture();
}
