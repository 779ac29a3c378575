using Xunit;

namespace Swarm.EndToEndTests.Installation;

/// <summary>The tool package, installed from a folder, and the starter campaign that it writes.</summary>
[Collection(InstallationCollection.Name)]
[Trait("Needs", "Packages")]
[Trait("Tier", "Full")]
public sealed class ToolPackageTests(SourceBuild build, Packages packed) : IClassFixture<Packages>
{
    [Fact]
    public void Packing_the_solution_gives_the_tool_and_the_libraries() => Assert.Equal(
        new[] { "Cli", "Plugins", "Sdk" }.Select(name => $"Swarm.{name}.{packed.Version}.nupkg"),
        Directory.GetFiles(packed.Feed).Select(Path.GetFileName).Order(StringComparer.Ordinal));

    [RequiresTool("nats-server", "bwrap")]
    public async Task A_starter_campaign_runs_as_it_is_and_builds_for_a_colleague_without_the_tool_or_a_feed()
    {
        await using TestHome user = new();
        const string NoSources = "<configuration><packageSources><clear /></packageSources></configuration>";
        user.File("nuget.config", NoSources);
        KeyValuePair<string, string?> packages = new("NUGET_PACKAGES", user.File("packages"));
        (await build.RunAsync(
            user, ["dotnet", "tool", "install", "Swarm.Cli", "--tool-path", "tool", "--source", packed.Feed],
            packages)).AssertSuccess();
        string swarm = user.File("tool/swarm");
        (await build.RunAsync(user, SourceBuild.WithoutSources(swarm, "campaign", "new", "first"))).AssertSuccess();

        // As after 'git clone', which leaves the copy of the SDK behind.
        Directory.Delete(user.File("first/.swarm"), recursive: true);
        CommandResult plan = await build.RunAsync(
            user, [swarm, "campaign", "plan", "first/campaign.cs", "-o", "quiet"], packages);
        Assert.Equal("square-1\nsquare-2\nsquare-3\ntotal", plan.AssertSuccess().Output);
        Assert.False(Directory.Exists(user.StateOf("_local")));
        CommandResult run = await build.RunAsync(
            user, SourceBuild.WithoutSources(swarm, "campaign", "run", "first/campaign.cs", "--local", "-o", "quiet"),
            packages, new("SWARM_PLUGINS", "shell"));
        string results = Assert.Single(Directory.GetDirectories(user.StateOf("_local"))) + "/data/campaigns";
        Assert.Equal("14\n", File.ReadAllText($"{results}/{run.AssertSuccess().Output}/total/total.txt"));

        await using TestHome colleague = new();
        colleague.File("nuget.config", NoSources);
        Directory.Move(user.File("first"), colleague.File("copy"));
        Directory.Delete(user.File("tool"), recursive: true);
        (await build.RunAsync(colleague, ["dotnet", "build", "copy", "-warnaserror"], packages)).AssertSuccess();
        Assert.Contains(
            "M:Swarm.Sdk.Campaign.Shell", File.ReadAllText(colleague.File("copy/.swarm/sdk/Swarm.Sdk.xml")),
            StringComparison.Ordinal);
    }
}
