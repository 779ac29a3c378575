using Swarm.Cli.Campaign;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>Where <c>dotnet run</c> writes.</summary>
public sealed class DotnetFoldersTests : IDisposable
{
    private readonly DirectoryInfo _data = Directory.CreateTempSubdirectory();

    public void Dispose() => _data.Delete(recursive: true);

    [Fact]
    public void Only_a_home_that_cannot_be_written_is_replaced()
    {
        Dictionary<string, string> variables = new() { ["HOME"] = _data.FullName };
        Assert.Null(DotnetFolders.CreateHome(variables.GetValueOrDefault, _data.FullName));

        // Not even root can create a folder there.
        variables["HOME"] = "/dev/null";
        Assert.Equal(
            Path.Combine(_data.FullName, "swarm-dotnet"),
            DotnetFolders.CreateHome(variables.GetValueOrDefault, _data.FullName));

        variables["DOTNET_CLI_HOME"] = "/chosen";
        Assert.Null(DotnetFolders.CreateHome(variables.GetValueOrDefault, _data.FullName));
    }
}
