using System.Net;
using System.Security.Cryptography;
using Xunit;

namespace Swarm.EndToEndTests.Installation;

/// <summary>
/// How <c>install.sh</c> provides nats-server on a host that has no usable one and no Debian mirror. The build and the
/// NATS project's release are stand-ins.
/// </summary>
public sealed class BrokerInstallTests : IAsyncLifetime
{
    private const string Installed = "prefix/lib/swarm/current/nats-server";

    private string? _archive;
    private string? _sum;

    private TestHome Home { get; } = new();

    public ValueTask InitializeAsync()
    {
        Home.Script("bin/nats-server", "exit 1");
        Home.Script("bin/apt-get", "");
        Home.Script("bin/dotnet", "mkdir -p artifacts/install && cp /bin/true artifacts/install/swarm");
        Home.Script("scripts/install.sh", "");
        foreach (string file in (string[])
            ["install.sh", "scripts/install-nats.sh", "scripts/pack-tarball.sh", "scripts/publish.sh", "LICENSE"])
        {
            File.Copy(Path.Combine(SwarmBinary.Repository, file), Home.File(file));
        }

        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync() => await Home.DisposeAsync();

    [RequiresTool("curl", RequiresToolAttribute.ReplicatingNats)]
    public async Task An_agent_runs_the_downloaded_release()
    {
        Home.Script("bin/dotnet", $"""
            [ $1 = publish ] || exec '{RequiresToolAttribute.Find("dotnet")}' "$@"
            mkdir artifacts && ln -s '{SwarmBinary.Folder}' artifacts/install
            """);
        await ReleaseAsync($"exec '{RequiresToolAttribute.Find(RequiresToolAttribute.ReplicatingNats)}' \"$@\"");
        byte[] release = File.ReadAllBytes(_archive!);
        _archive = $"http://127.0.0.1:{LoopbackPort.Reserve()}/";
        using HttpListener server = new() { Prefixes = { _archive } };
        server.Start();

        Task<CommandResult> install = InstallAsync();
        (await server.GetContextAsync().WaitAsync(TestHome.CommandTimeout)).Response.Close(release, willBlock: true);
        (await install).AssertSuccess();

        (await RunAsync(
            "prefix/bin/swarm", "agent", "start", "--detach", "--name", "solo", "--port", "0", "--accept-data-loss",
            "--set", "plugins.0=shell")).AssertSuccess();
    }

    [Fact]
    public async Task A_release_with_another_checksum_is_neither_run_nor_installed()
    {
        await ReleaseAsync($"touch '{Home.File("ran")}'");
        _sum = null;

        Assert.Contains("has the SHA-256", (await InstallAsync()).AssertSuccess().Error, StringComparison.Ordinal);
        Assert.False(File.Exists(Home.File("ran")));
        AssertNoneInstalled();
    }

    [RequiresTool(RequiresToolAttribute.ReplicatingNats, RequiresToolAttribute.OldGlibc)]
    public async Task Debians_build_is_not_installed_with_the_glibc_of_RHEL_8()
    {
        string old = Path.GetDirectoryName(RequiresToolAttribute.Find(RequiresToolAttribute.OldGlibc))!;
        string debian = $"exec '{old}/ld-2.28.so' --library-path '{old}' "
            + $"'{RequiresToolAttribute.Find(RequiresToolAttribute.ReplicatingNats)}' \"$@\"";
        Home.Script("artifacts/tools/nats-2.15/nats-server", debian);
        await ReleaseAsync(debian);

        Assert.Matches("does not run here.*GLIBC_2.3", (await InstallAsync()).AssertSuccess().Error);
        AssertNoneInstalled();
    }

    [Fact]
    public async Task An_upgrade_never_switches_to_an_older_server()
    {
        await ReleaseAsync("echo nats-server: v2.16.2");
        (await InstallAsync()).AssertSuccess();

        Directory.Delete(Home.File("artifacts/tools"), recursive: true);
        await ReleaseAsync("echo nats-server: v2.15.4");
        (await InstallAsync()).AssertSuccess();
        Directory.Delete(Home.File("artifacts/tools"), recursive: true);
        File.Delete(_archive!);
        Assert.Contains("NATS_ARCHIVE=", (await InstallAsync()).AssertSuccess().Error, StringComparison.Ordinal);

        Assert.Contains("2.16.2", File.ReadAllText(Home.File(Installed)), StringComparison.Ordinal);
    }

    [Fact]
    public async Task An_upgrade_brings_the_supported_line_whatever_the_host_and_the_clone_have()
    {
        Home.Script("bin/nats-server", "echo nats-server: v2.10.27");
        await ReleaseAsync("echo nats-server: v2.10.29");
        (await InstallAsync()).AssertSuccess();
        await ReleaseAsync("echo nats-server: v2.15.4");

        (await InstallAsync()).AssertSuccess();

        Assert.Contains("2.15.4", File.ReadAllText(Home.File(Installed)), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("linux-x64")]
    [InlineData("linux-arm64")]
    public async Task The_tarball_has_the_release_and_its_licence_unless_they_are_declined(string runtime)
    {
        string[] pack = ["scripts/pack-tarball.sh", "--runtime", runtime];
        Home.Script("agents/none", "");
        Home.Script("docs/swarm-agent.service", "");
        Home.Script("release/LICENSE", "# the licence");
        await ReleaseAsync("echo nats-server: v2.15.4");

        string tarball = (await RunAsync(pack)).AssertSuccess().Output.Trim();

        (await RunAsync("tar", "-xzf", tarball, "--strip-components=3")).AssertSuccess();
        Assert.Equal("nats-server: v2.15.4", (await RunAsync("./nats-server")).Output.Trim());
        Assert.Contains("the licence", File.ReadAllText(Home.File("nats-server.LICENSE")), StringComparison.Ordinal);
        File.Delete(_archive!);
        (await RunAsync(pack)).AssertRefused(1, "NATS_ARCHIVE", "--without-nats");
        (await RunAsync([.. pack, "--without-nats"])).AssertSuccess();
    }

    private void AssertNoneInstalled() =>
        Assert.Empty(Directory.GetFileSystemEntries(Home.File("prefix/lib/swarm/current"), "*nats*"));

    private async Task ReleaseAsync(string server)
    {
        Home.Script("release/nats-server", server);
        _archive = Home.File("release.tar.gz");
        (await RunAsync("tar", "-czf", _archive, "release")).AssertSuccess();
        _sum = Convert.ToHexString(SHA256.HashData(File.ReadAllBytes(_archive)));
    }

    private Task<CommandResult> InstallAsync() => RunAsync("./install.sh", "--prefix", "prefix");

    private async Task<CommandResult> RunAsync(params string[] command)
    {
        await using ChildProgram program = ChildProgram.Start(
            ["env", .. command],
            [
                .. Home.Variables, new("PATH", $"{Home.File("bin")}:{Environment.GetEnvironmentVariable("PATH")}"),
                new("NATS_ARCHIVE", _archive), new("NATS_SHA256", _sum), new("no_proxy", "127.0.0.1"),
                new("NATIVE_AGENT", "false"),
            ],
            Home.Folder);
        return await program.WaitAsync(TestHome.CommandTimeout);
    }
}
