using Swarm.Agent.Configuration;
using Swarm.Cli;
using Swarm.Cli.Agent;
using Swarm.Cli.Local;
using Swarm.Core.Views;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The parts of <c>--local</c> that need no running agent.</summary>
public sealed class LocalOptionTests : IDisposable
{
    private readonly string _home = Directory.CreateTempSubdirectory("swarm-local-").FullName;

    private string Config => Path.Combine(_home, "local.yaml");

    public void Dispose() => Directory.Delete(_home, recursive: true);

    [Theory]
    [InlineData("campaign list --local --agent hpc", "--local and 'hpc' name different agents")]
    [InlineData("agent status hpc --local", "--local and 'hpc' name different agents")]
    [InlineData("agent stop hpc --local", "--local and 'hpc' name different agents")]
    [InlineData("agent logs hpc --local", "--local and 'hpc' name different agents")]
    [InlineData("agent start --local", "--local")]
    [InlineData("campaign run missing.cs --local", "There is no file 'missing.cs'")]
    [InlineData("campaign plan missing.cs --local", "There is no file 'missing.cs'")]
    public async Task A_usage_error_starts_nothing(string line, string message)
    {
        CliRunner swarm = new(("HOME", _home));

        Assert.Equal(2, await swarm.RunAsync(line.Split(' ')));
        Assert.Contains(message, swarm.Error);
        Assert.Empty(Directory.GetFileSystemEntries(_home));
    }

    [Theory]
    [InlineData("agent status --local", "The local agent is not running")]
    [InlineData("agent stop --local", "The local agent is not running")]
    [InlineData("agent logs --local", "The local agent has not run yet")]
    [InlineData("campaign list", "'swarm campaign run FILE --local'")]
    public async Task Without_an_agent_the_error_says_so(string line, string message)
    {
        CliRunner swarm = new(("HOME", _home));

        Assert.Equal(3, await swarm.RunAsync(line.Split(' ')));
        Assert.Contains(message, swarm.Error);
        Assert.Empty(Directory.GetFileSystemEntries(_home));
    }

    [Fact]
    public void Hosts_that_share_a_home_get_separate_folders()
    {
        Assert.Equal($"{_home}/.local/state/swarm/_local/login1", FolderOn("Login1").Path);
        Assert.Equal($"{_home}/.local/state/swarm/_local/login2", FolderOn("login2").Path);
    }

    [Fact]
    public void A_folder_open_to_others_is_made_private()
    {
        LocalFolder folder = FolderOn("host");
        Directory.CreateDirectory(folder.Path, (UnixFileMode)0b111_101_101);

        folder.Prepare();

        Assert.Equal((UnixFileMode)0b111_000_000, File.GetUnixFileMode(folder.Path));
    }

    [Theory]
    [InlineData("short", 1, true)]
    [InlineData("long", 30, false)]
    [InlineData("a,b", 1, false)]
    public void The_socket_moves_to_a_private_temporary_folder_when_its_path_is_unusable(
        string segment, int repeats, bool isInState)
    {
        LocalFolder folder = new(Path.Combine(_home, string.Concat(Enumerable.Repeat(segment, repeats))));
        folder.Prepare();

        string socket = folder.ChooseSocket();

        Assert.Equal(socket, folder.Address?.Socket);
        Assert.Equal(isInState, socket.StartsWith(folder.Path, StringComparison.Ordinal));
        Assert.Equal((UnixFileMode)0b111_000_000, File.GetUnixFileMode(Path.GetDirectoryName(socket)!));
        folder.ForgetSocket();
        Assert.Null(folder.Address);
        Assert.Equal(isInState, Directory.Exists(Path.GetDirectoryName(socket)));
    }

    [Fact]
    public void The_agent_has_users_until_the_last_one_has_left()
    {
        LocalFolder folder = FolderOn("host");
        folder.Prepare();
        using FileLock? first = FileLock.TryShared(folder.UsersLock);
        using FileLock? second = FileLock.TryShared(folder.UsersLock);

        first!.Dispose();
        Assert.True(LocalAgentUsage.HasUsers(folder));
        second!.Dispose();
        Assert.False(LocalAgentUsage.HasUsers(folder));
    }

    [Fact]
    public void Variables_set_resources_but_never_connect_it_to_another_agent()
    {
        File.WriteAllText(Config, "cores: 3\ngpus: 1\nfabric: { allowedFileRoots: [/data] }\n");

        AgentOptions options = Options(
            ("SWARM_CORES", "5"), ("SWARM_JOIN", "127.0.0.1:1"), ("SWARM_POOL__URL", "nats://127.0.0.1:1"),
            ("SWARM_LISTEN", "0.0.0.0"), ("SWARM_NAME", "hpc"), ("SWARM_FABRIC__ROOT", "/other"),
            ("SWARM_SECRET_FILE", "/other/secret"));

        Assert.Equal((5, 1), (options.Cores, options.Gpus));
        Assert.Equal(["/data"], options.Fabric.AllowedFileRoots);
        Assert.Equal(("localhost", "127.0.0.1", ""), (options.Name, options.Listen, options.Fabric.Root));
        Assert.Empty(options.Join);
        Assert.Null(options.Pool.Url);
        Assert.Null(options.SecretFile);
        Assert.Equal([Capabilities.AnyPlace], options.Aliases);
    }

    [Theory]
    [InlineData("cores: 1\njoin: [127.0.0.1:1]", "local.yaml:2: 'join.0' cannot be set for the local agent")]
    [InlineData("listen: 0.0.0.0", "local.yaml:1: 'listen' cannot be set for the local agent")]
    [InlineData("coers: 1", "did you mean 'cores'")]
    public void A_wrong_setting_in_the_file_is_named_with_its_line(string yaml, string message)
    {
        File.WriteAllText(Config, yaml);

        Assert.Contains(message, Assert.Throws<HostConfigurationException>(() => Options()).Message);
    }

    [Theory]
    [InlineData(null, "durable (nats-server 2.10.27 with sync_interval: always)", null)]
    [InlineData(null, "not durable (it is in memory (tmpfs); data loss accepted)", "it is in memory (tmpfs)")]
    [InlineData(
        "nfs4", "durable (nats-server 2.10.27 with sync_interval: always)", "it is on a network file system (nfs4)")]
    public void Durability_counts_as_proved_only_on_a_local_disk(string? network, string reported, string? reason) =>
        Assert.Equal(reason, LocalOption.GetDurabilityRisk(network, reported));

    [Theory]
    [InlineData("see 'swarm campaign show x' or 'swarm agent list'",
        "see 'swarm campaign show x --local' or 'swarm agent list --local'")]
    [InlineData("run 'swarm campaign list --local'", "run 'swarm campaign list --local'")]
    [InlineData("run 'swarm ca user' or 'swarm agent start'", "run 'swarm ca user' or 'swarm agent start'")]
    public void Suggested_commands_get_the_flag_once_where_they_take_it(string message, string expected) =>
        Assert.Equal(expected, LocalOption.WithFlag(message));

    private LocalFolder FolderOn(string host) =>
        LocalFolder.Of(new AgentLocator(name => name == "HOME" ? _home : null), host);

    private AgentOptions Options(params (string Name, string Value)[] variables) => AgentHost.OptionsOf(
        LocalSettings.Read(
            FolderOn("host"), "/run/local.sock", Config,
            variables.Select(one => KeyValuePair.Create(one.Name, one.Value)))
        .Configuration);
}
