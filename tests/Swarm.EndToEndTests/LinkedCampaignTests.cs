using System.Text.Json;
using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The microscopy campaign on three linked sites, each with one agent and its own authority.</summary>
[Trait("Needs", "Demo")]
[Trait("Tier", "Full")]
public sealed class LinkedCampaignTests(TestPrograms programs, ITestOutputHelper output) : IClassFixture<TestPrograms>
{
    private static readonly TimeSpan s_limit = TimeSpan.FromMinutes(4);

    [RequiresTool("nats-server")]
    public async Task Microscopy_publishes_the_same_bytes_as_on_one_swarm_and_its_origin_shows_all_of_it()
    {
        await using TestSwarm one = TestSwarm.Empty(programs, output);
        await using TestSwarm lab = TestSwarm.Empty(programs, output);
        await using TestSwarm centre = TestSwarm.Empty(programs, output);
        await using TestSwarm archive = TestSwarm.Empty(programs, output);
        await Task.WhenAll(
            one.AddAsync("instrument", "--set", "aliases.0=repository"), lab.FoundSiteAsync("instrument"),
            centre.FoundSiteAsync("hpc"), archive.FoundSiteAsync("repository"));
        await lab.LinkAsync(centre, "centre");
        await lab.LinkAsync(archive, "archive");
        await CheckoutBuild.InstallMicroscopyAsync(one.Founder);
        await CheckoutBuild.InstallMicroscopyAsync(lab.Founder);

        await RunAsync(one);

        // With the first home's build cache, the program is compiled once.
        Directory.CreateSymbolicLink(lab.Home.File("data/dotnet"), one.Home.File("data/dotnet"));
        await RunAsync(lab, "--train-on", "hpc", "--publish-to", "site:archive/repository://published");

        Assert.Contains("scores.csv", Published(one).Keys);
        Assert.Equal(Published(one), Published(archive));

        string[] delegated = ["train-model-01", "train-model-02"];
        Dictionary<string, string?> agents = (await lab.JsonAsync("activity", "list")).EnumerateArray()
            .ToDictionary(row => Text(row, "activity")!, row => Text(row, "agent"));
        Assert.All(delegated, name => Assert.Equal("site:centre", agents[name]));
        Assert.Contains("site:centre", await OutputAsync(lab, "campaign", "show", "-o", "json"));
        Assert.Contains($"[{delegated[0]}] ", await OutputAsync(lab, "campaign", "logs"));
        Assert.Contains("site:centre", await OutputAsync(lab, "activity", "explain", delegated[0]));
        Assert.Contains("site:centre", await OutputAsync(lab, "campaign", "stats"));
        string lineage = await OutputAsync(lab, "data", "lineage", "last/select");
        Assert.All([.. delegated, "site:centre", "simulate"], (string part) => Assert.Contains(part, lineage));
    }

    private static string? Text(JsonElement row, string name) => row.GetProperty(name).GetString();

    private static string DataOf(TestSwarm site, string path) => Path.Combine(site.Founder.StateFolder, "data", path);

    private static Dictionary<string, string> Published(TestSwarm site) =>
        Directory.GetFiles(DataOf(site, "published"), "*", SearchOption.AllDirectories)
            .ToDictionary(file => Path.GetFileName(file), file => Convert.ToBase64String(File.ReadAllBytes(file)));

    private static async Task<string> OutputAsync(TestSwarm site, params string[] arguments) =>
        (await site.RunAsync(arguments)).AssertSuccess().Output;

    private static async Task RunAsync(TestSwarm site, params string[] arguments)
    {
        string program = Path.Combine(SwarmBinary.Repository, "campaigns", "microscopy", "campaign.cs");
        await using ChildProgram run = site.Home.Start(
            ["campaign", "run", program, "--agent", "instrument", "--", "--models", "2", .. arguments],
            TestPrograms.BuildVariables);
        (await run.WaitAsync(s_limit)).AssertSuccess();
    }
}
