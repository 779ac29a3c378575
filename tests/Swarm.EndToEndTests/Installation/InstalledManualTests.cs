using System.IO.Compression;
using Xunit;

namespace Swarm.EndToEndTests.Installation;

/// <summary>The files from which <c>swarm mcp</c> serves the manual and the SDK reference.</summary>
[Collection(InstallationCollection.Name)]
[Trait("Needs", "Packages")]
[Trait("Tier", "Full")]
public sealed class InstalledManualTests(SourceBuild build, Packages packed) : IClassFixture<Packages>
{
    [Fact]
    public async Task Every_kind_of_installation_has_them()
    {
        await using TestHome user = new();
        await using ZipArchive tool = await ZipFile.OpenReadAsync($"{packed.Feed}/Swarm.Cli.{packed.Version}.nupkg");
        await build.UnpackAsync(packed.Tarball, user);

        foreach (string file in new[] { "manual/authors/writing.md", "Swarm.Sdk.xml", "Swarm.Model.xml" })
        {
            Assert.True(File.Exists($"{build.Prefix}/lib/swarm/current/{file}"), file);
            Assert.True(File.Exists(user.File($"lib/swarm/{file}")), file);
            Assert.Contains(tool.Entries, entry => entry.FullName.EndsWith($"/any/{file}", StringComparison.Ordinal));
        }

        Assert.Contains("!docs", await File.ReadAllLinesAsync($"{SwarmBinary.Repository}/.dockerignore"));
    }
}
