using System.Runtime.CompilerServices;
using Xunit;

namespace Swarm.EndToEndTests.Installation;

/// <summary>The tests that share one <see cref="SourceBuild"/>.</summary>
[CollectionDefinition(Name)]
public sealed class InstallationCollection : ICollectionFixture<SourceBuild>
{
    /// <summary>The collection's name.</summary>
    public const string Name = "Installation";
}

/// <summary>
/// What <c>install.sh</c> installs from a clone of the working tree, which is removed before any test runs. It copies
/// the published command, if the run has one.
/// </summary>
public sealed class SourceBuild : IAsyncLifetime
{
    internal static readonly TimeSpan Limit = TimeSpan.FromMinutes(12);

    // The builds have a low priority, so that they do not delay the agents of the tests beside them.
    private static readonly TimeSpan s_buildLimit = TimeSpan.FromMinutes(60);

    private TestHome Home { get; } = new();

    /// <summary>The prefix of <c>install.sh</c>, which ran twice.</summary>
    internal string Prefix => Home.File("my prefix");

    /// <summary>The command that <c>install.sh</c> installed.</summary>
    internal string Command => Path.Combine(Prefix, "bin", "swarm");

    /// <summary>The folder that the first run of <c>install.sh</c> made.</summary>
    internal string FirstBuild { get; private set; } = "";

    /// <summary>What the first run of <c>install.sh</c> printed.</summary>
    internal string InstallOutput { get; private set; } = "";

    /// <summary>The clone's example campaigns, without the files that tie them to the sources.</summary>
    internal string Campaigns => Home.File("campaigns");

    /// <summary>Variables for builds: one compiler server for all of them, that of <c>test.sh</c> if it runs.</summary>
    internal IEnumerable<KeyValuePair<string, string?>> Compiler =>
    [
        new("MSBUILDDISABLENODEREUSE", "1"), new("UseSharedCompilation", "true"), new("RunAnalyzers", "false"),
        new(SharedCompiler.Variable, SharedCompiler.Id ?? Path.GetFileName(Home.Folder)),

        // No build here lives long enough for recompiling its hot code to pay.
        new("DOTNET_TC_CallCounting", "0"),
    ];

    public async ValueTask InitializeAsync()
    {
        // A repository of its own has the working tree as it is now, and needs neither the checkout's nor an identity.
        string origin = Home.File("origin.git");
        string clone = Home.File("clone");
        string[] git =
        [
            "git", $"--git-dir={origin}", $"--work-tree={SwarmBinary.Repository}", "-c", "user.name=test", "-c",
            "user.email=test@example.invalid",
        ];
        await RunAsync(Home.Folder, "git", "init", "--quiet", "--bare", origin);
        await File.AppendAllTextAsync($"{origin}/config", "[core]\ncompression = 0\n[pack]\nwindow = 0\n");
        await RunAsync(SwarmBinary.Repository, [.. git, "add", "--all"]);
        await RunAsync(SwarmBinary.Repository, [.. git, "commit", "--quiet", "--message", "Snapshot"]);
        await RunAsync(Home.Folder, "git", "clone", "--quiet", $"file://{origin}", clone);

        InstallOutput = await RunAsync(Home.Folder, $"{clone}/install.sh", "--prefix", Path.GetFileName(Prefix));
        FirstBuild = Directory.ResolveLinkTarget($"{Prefix}/lib/swarm/current", returnFinalTarget: true)!.FullName;
        await RunAsync(clone, "./install.sh", $"--prefix={Prefix}");

        Directory.Move($"{clone}/campaigns", Campaigns);
        Array.ForEach(Directory.GetFiles(Campaigns, "Directory.Build.*"), File.Delete);
        Directory.Delete(clone, recursive: true);
        Directory.Delete(origin, recursive: true);
    }

    public async ValueTask DisposeAsync() => await Home.DisposeAsync();

    /// <summary>Gives a home the content of the tarball, which is unpacked only once.</summary>
    internal async Task UnpackAsync(string tarball, TestHome host)
    {
        string unpacked = Home.File("tarball");
        if (!Directory.Exists(unpacked))
        {
            Directory.CreateDirectory(unpacked);
            await RunAsync(unpacked, "tar", "-xzf", tarball, "--strip-components=1");
        }

        await RunAsync(unpacked, ["cp", "-al", .. Directory.GetFileSystemEntries(unpacked), host.Folder]);
    }

    /// <summary>A command that cannot see the checkout in which Swarm was built.</summary>
    internal static string[] WithoutSources(params string[] command) => Directory.Exists(GetCheckout())
        ? ["bwrap", "--dev-bind", "/", "/", "--tmpfs", GetCheckout(), .. command]
        : command;

    /// <summary>Runs a program as the user of a test's own home, and waits for its end.</summary>
    internal async Task<CommandResult> RunAsync(
        TestHome user, IReadOnlyList<string> command, params KeyValuePair<string, string?>[] variables)
    {
        await using ChildProgram program = ChildProgram.Start(
            command, [.. user.Variables, new("XDG_CONFIG_HOME", user.File("config")), .. Compiler, .. variables],
            user.Folder);
        return await program.WaitAsync(Limit);
    }

    // Not SwarmBinary.Repository, which may be the copy of scripts/as-user.sh.
    private static string GetCheckout([CallerFilePath] string source = "") => Path.GetFullPath("../../../..", source);

    private async Task<string> RunAsync(string folder, params string[] command)
    {
        IEnumerable<KeyValuePair<string, string?>> inherited = Environment.GetEnvironmentVariables().Keys.Cast<string>()
            .Where(name => name.StartsWith("GIT_", StringComparison.Ordinal))
            .Select(name => KeyValuePair.Create(name, (string?)null));
        await using ChildProgram program = ChildProgram.Start(
            ["nice", "-n", "5", "env", "--", .. command],
            [
                .. AmbientEnvironment.Variables, .. Compiler, .. inherited, new("GIT_CONFIG_GLOBAL", "/dev/null"),
                new("GIT_CONFIG_NOSYSTEM", "1"), new("XDG_STATE_HOME", Home.File("state")),
                new("NATS_ARCHIVE", Home.File("no-download")),
                new("SWARM_PUBLISHED", SwarmBinary.Published), new("NATIVE_AGENT", "false"),
            ],
            folder);
        return (await program.WaitAsync(s_buildLimit)).AssertSuccess().Output.Trim();
    }
}
