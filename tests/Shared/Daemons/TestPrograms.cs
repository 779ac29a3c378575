using Xunit;

namespace Swarm.Tests;

/// <summary>The campaign program of these tests (Swarm.TestCampaign); its arguments describe the campaign.</summary>
public sealed class TestPrograms : IAsyncLifetime
{
    // A server that a build starts would outlive it and hold its output open, so builds use only the one of
    // scripts/with-compiler.sh. The solution's build has run the analyzers. NuGet needs the public CAs.
    internal static readonly KeyValuePair<string, string?>[] BuildVariables =
    [
        new("MSBUILDDISABLENODEREUSE", "1"), new("RunAnalyzers", "false"),
        new("UseSharedCompilation", $"{SharedCompiler.Id is not null}"),
        new("SSL_CERT_FILE", Environment.GetEnvironmentVariable("SSL_CERT_FILE")),
        new("SSL_CERT_DIR", Environment.GetEnvironmentVariable("SSL_CERT_DIR")),
    ];

    private readonly string _folder = Directory.CreateTempSubdirectory("swarm-shape-").FullName;

    internal IReadOnlyList<string> Shape => ["dotnet", "exec", Path.Combine(_folder, "shape.dll")];

    public ValueTask InitializeAsync()
    {
        // It runs with the libraries of the command under test, which are precompiled where that is published.
        foreach (string built in Directory.GetFiles(SwarmBinary.Built("Swarm.TestCampaign")))
        {
            string name = Path.GetFileName(built);
            string shipped = Path.Combine(SwarmBinary.Folder, "sdk", name);
            File.Copy(File.Exists(shipped) ? shipped : built, Path.Combine(_folder, name));
        }

        return ValueTask.CompletedTask;
    }

    public ValueTask DisposeAsync()
    {
        Directory.Delete(_folder, recursive: true);
        return ValueTask.CompletedTask;
    }
}
