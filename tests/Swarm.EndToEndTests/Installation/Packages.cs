using Swarm.EndToEndTests.Support;
using Xunit;

namespace Swarm.EndToEndTests.Installation;

/// <summary>What <c>tests/build-packages.sh</c> made.</summary>
public sealed class Packages : IAsyncLifetime
{
    private readonly string _folder = Path.Combine(SwarmBinary.Repository, "artifacts", "test-packages");

    /// <summary>The output of <c>dotnet pack</c>.</summary>
    internal string Feed => $"{_folder}/feed";

    /// <summary>The package that <c>scripts/pack-sdk.sh</c> made.</summary>
    internal string SdkPackage => Directory.GetFiles($"{_folder}/sdk-feed").Single();

    /// <summary>The version of the packages.</summary>
    internal string Version => Path.GetFileNameWithoutExtension(SdkPackage)["Swarm.Sdk.".Length..];

    /// <summary>The self-contained tarball.</summary>
    internal string Tarball => Directory.GetFiles($"{_folder}/tarball").Single();

    public async ValueTask InitializeAsync() => await CheckoutBuild.BuildPackagesAsync();

    public ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
