using System.Text.Json;
using Xunit;

namespace Swarm.EndToEndTests.Installation;

/// <summary>Which program <c>install.sh</c> and the tarball provide. The compilers are stand-ins.</summary>
public sealed class NativeInstallTests : IAsyncLifetime
{
    private const string Command = "prefix/bin/swarm";

    // It publishes a program that prints how it was built.
    private const string Dotnet = """
        [ "$1" = publish ] || exit 0
        [ "$2" != "src/Swarm.$BROKEN" ] || exit 1
        case $2 in
          *Cli) file=$4/swarm kind=managed ;;
          *) file=$6/swarm-${6##*/} kind="native for ${8#*=}" ;;
        esac
        mkdir -p "${file%/*}" && printf '#!/bin/sh\necho %s\n' "$kind" >"$file" && chmod +x "$file"
        """;

    private TestHome Home { get; } = new();

    public ValueTask InitializeAsync()
    {
        Home.Script("bin/dotnet", Dotnet);
        Home.Script("bin/clang", "[ \"$BROKEN\" != linker ]");
        Home.Script("bin/micromamba", "exit 1");
        Home.Script("bin/nats-server", "echo nats-server: v2.10.29");
        Home.Script("scripts/install.sh", "");
        Home.Script("agents/none", "");
        Home.Script("docs/swarm-agent.service", "");
        string[] scripts = ["build-native", "build-worker", "find-sysroot", "install-nats", "pack-tarball", "publish"];
        foreach (string file in scripts.Select(name => $"scripts/{name}.sh").Concat(["install.sh", "LICENSE"]))
        {
            File.Copy(Path.Combine(SwarmBinary.Repository, file), Home.File(file));
        }

        return ValueTask.CompletedTask;
    }

    public async ValueTask DisposeAsync() => await Home.DisposeAsync();

    [Theory]
    [InlineData("WORKER_SYSROOT=/usr", "native for /usr", @"minutes\.\s*$")]
    [InlineData("COMPOSITE_IMAGE=true", "native for /", "as new as this host's")]
    [InlineData("NATIVE_AGENT=false", "managed", @"minutes\.\s*$")]
    [InlineData("BROKEN=linker", "managed", "(?s)without the native program.*cannot link.*libc6-dev")]
    [InlineData("BROKEN=Native", "managed", "(?s)without the native program.*native.log")]
    public async Task The_command_is_native_or_the_script_says_why_not(string variable, string kind, string message)
    {
        Assert.Matches(message, (await InstallAsync(variable)).AssertSuccess().Error);

        Assert.Equal(kind, await OutputOfAsync(Command));
        Assert.Equal(kind != "managed", File.Exists(Home.File("prefix/lib/swarm/current/swarm-managed")));
    }

    [Fact]
    public async Task The_native_program_is_not_installed_without_the_one_on_dotnet()
    {
        CommandResult result = await InstallAsync("BROKEN=Cli");

        Assert.Equal(1, result.ExitCode);
        Assert.Empty(Directory.GetFileSystemEntries(Home.File("prefix/bin")));
    }

    [Theory]
    [InlineData("/usr", "native for /usr")]
    [InlineData("", "managed")]
    public async Task The_tarball_never_falls_back_to_the_glibc_of_the_host(string sysroot, string kind)
    {
        CommandResult packed = await RunAsync($"WORKER_SYSROOT={sysroot}", "scripts/pack-tarball.sh", "--without-nats");
        await OutputOfAsync("tar", "-xzf", packed.AssertSuccess().Output.Trim(), "--strip-components=1");

        Assert.Equal(kind, await OutputOfAsync("bin/swarm"));
        Assert.Equal(kind == "managed", packed.Error.Contains("no native agent", StringComparison.Ordinal));
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    [Trait("Run", "CI")]
    public async Task A_restart_takes_an_agent_on_dotnet_to_the_program_that_was_installed_since()
    {
        string published = $"SWARM_PUBLISHED={SwarmBinary.Folder}";
        string path = $"PATH={Environment.GetEnvironmentVariable("PATH")}";
        string current = Home.File("prefix/lib/swarm/current");
        (await InstallAsync(published)).AssertSuccess();
        if (SwarmBinary.IsNative)
        {
            File.Move($"{current}/swarm-managed", $"{current}/swarm", overwrite: true);
        }

        JsonElement started = (await RunAsync(
            path, Command, "agent", "start", "--detach", "--name", "solo", "--port", "0", "--accept-data-loss",
            "--set", "plugins.0=shell", "-o", "json")).AssertSuccess().Json;
        (await InstallAsync(published)).AssertSuccess();

        await OutputOfAsync(path, Command, "agent", "restart", "solo");

        string mapped = await File.ReadAllTextAsync($"/proc/{started.GetProperty("processId")}/maps");
        Assert.Contains($"{new FileInfo(current).LinkTarget}/swarm\n", mapped, StringComparison.Ordinal);
        Assert.Equal(!SwarmBinary.IsNative, mapped.Contains("libcoreclr.so", StringComparison.Ordinal));
        await OutputOfAsync(path, Command, "agent", "stop", "solo");
    }

    private Task<CommandResult> InstallAsync(string variable) => RunAsync(variable, "./install.sh", "--prefix=prefix");

    private async Task<string> OutputOfAsync(params string[] command) =>
        (await RunAsync(command)).AssertSuccess().Output.Trim();

    private async Task<CommandResult> RunAsync(params string[] command)
    {
        await using ChildProgram program = ChildProgram.Start(
            ["env", .. command],
            [
                .. Home.Variables, new("PATH", $"{Home.File("bin")}:{Environment.GetEnvironmentVariable("PATH")}"),
                new("NATIVE_AGENT", null), new("WORKER_SYSROOT", null),
            ],
            Home.Folder);
        return await program.WaitAsync(TestHome.CommandTimeout);
    }
}
