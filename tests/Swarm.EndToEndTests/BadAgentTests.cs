using System.Net;
using System.Net.Sockets;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>
/// Fault 8, first half: an agent that cannot start gives the reason in one line and leaves no partial state.
/// </summary>
public sealed class BadAgentTests : IAsyncLifetime
{
    private const int HostConfiguration = 78;
    private const int Unreachable = 3;
    private const int Usage = 2;

    private static readonly string[] s_validFlags = ["--name", "a", "--port", "0"];
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(30);

    private readonly TestHome _home = new();

    public ValueTask InitializeAsync() => ValueTask.CompletedTask;

    public async ValueTask DisposeAsync()
    {
        Assert.Empty(_home.ProcessIds());
        await _home.DisposeAsync();
    }

    [Fact]
    public async Task Malformed_yaml_is_named_with_its_line()
    {
        string file = _home.File("agent.yaml", "name: a\ntags: [x\nport: 0\n");
        (await StartAsync("--config", file)).AssertRefused(HostConfiguration, "agent.yaml:", "YAML");
        AssertUntouched();
    }

    [Fact]
    public async Task A_missing_configuration_is_named()
    {
        (await StartAsync("--config", _home.File("none.yaml"))).AssertRefused(HostConfiguration, "none.yaml");
        AssertUntouched();
    }

    [Fact]
    public async Task An_unknown_key_is_named_with_its_line_and_the_nearest_key()
    {
        string file = _home.File("agent.yaml", "name: a\nprot: 0\n");
        (await StartAsync("--config", file))
            .AssertRefused(HostConfiguration, "agent.yaml:2", "'prot'", "did you mean 'port'");
        AssertUntouched();
    }

    [Theory]
    [InlineData("port: many\n", "port")]
    [InlineData("port: 70000\n", "port")]
    [InlineData("grace: soon\n", "grace")]
    [InlineData("grace: 30\n", "grace")]
    [InlineData("cores: -1\n", "cores")]
    public async Task A_value_of_the_wrong_type_is_named(string yaml, string key)
    {
        (await StartAsync("--config", _home.File("agent.yaml", "name: a\n" + yaml)))
            .AssertRefused(HostConfiguration, key);
    }

    [Fact]
    public async Task An_unknown_flag_is_a_usage_error()
    {
        (await StartAsync("--name", "a", "--prot", "0")).AssertRefused(Usage, "--prot", "--help");
        AssertUntouched();
    }

    [RequiresTool("nats-server")]
    public async Task A_port_in_use_is_named_with_the_remedy()
    {
        using TcpListener taken = new(IPAddress.Loopback, 0);
        taken.Start();
        string port = $"{((IPEndPoint)taken.LocalEndpoint).Port}";
        (await StartAsync("--name", "a", "--port", port)).AssertRefused(HostConfiguration, port, "in use", "--port");
        Assert.Empty(_home.ProcessIds());
        await AssertStartsAsync();
    }

    [RequiresTool("nats-server")]
    public async Task An_unknown_plugin_is_named_and_no_broker_is_left()
    {
        (await StartAsync("--name", "a", "--port", "0", "--set", "plugins.0=shel", "--accept-data-loss"))
            .AssertRefused(HostConfiguration, "shel");
        Assert.Empty(_home.ProcessIds());
    }

    [Fact]
    public async Task A_wrong_broker_path_is_named_with_its_installer()
    {
        (await StartAsync("--name", "a", "--port", "0", "--set", "broker.executable=/nowhere/nats-server"))
            .AssertRefused(HostConfiguration, "/nowhere/nats-server", "install.sh", "pool.url");
    }

    [RequiresTool("nats-server", "unshare", "mount", AsRoot = true)]
    [Trait("User", "Root")]
    [Trait("Tier", "Full")]
    public async Task A_missing_broker_is_named_with_the_package_to_install_and_then_it_starts()
    {
        // Debian installs it in /usr/sbin, which is searched even with an empty PATH. Only this process sees the empty
        // mount over it.
        string hide = "mount -t tmpfs tmpfs /usr/sbin && PATH= exec \"$@\"";
        await using ChildProgram start = ChildProgram.Start(
            ["unshare", "--mount", "sh", "-c", hide, "sh", .. SwarmBinary.Command, "agent", "start", .. s_validFlags],
            _home.Variables,
            _home.Folder);
        (await start.WaitAsync(TestHome.CommandTimeout))
            .AssertRefused(
                HostConfiguration, "nats-server is not installed", "install.sh", "pool.url");
        await AssertStartsAsync();
    }

    [Fact]
    public async Task A_non_loopback_address_is_refused()
    {
        (await StartAsync("--name", "a", "--port", "0", "--set", "listen=0.0.0.0"))
            .AssertRefused(HostConfiguration, "0.0.0.0", "ssh tunnel");
        Assert.Empty(Directory.GetFiles(_home.Folder, "trust.json", SearchOption.AllDirectories));
    }

    [Fact]
    public async Task An_unwritable_state_folder_is_named_with_the_remedy()
    {
        // Not even root can make a folder there.
        (await StartAsync("--name", "a", "--port", "0", "--state", "/proc/swarm-state"))
            .AssertRefused(HostConfiguration, "/proc/swarm-state", "--state");
        string file = _home.File("taken", "mine");
        (await StartAsync("--name", "a", "--port", "0", "--state", file))
            .AssertRefused(HostConfiguration, file, "--state");
        Assert.Equal("mine", File.ReadAllText(file));
        AssertUntouched();
    }

    [Theory]
    [InlineData("../evil")]
    [InlineData("two\nlines")]
    [InlineData("")]
    [InlineData("Upper")]
    public async Task An_invalid_name_is_refused(string name)
    {
        (await StartAsync("--name", name, "--port", "0")).AssertRefused(HostConfiguration, "agent name", "--name");
        AssertUntouched();
    }

    [Theory]
    [InlineData("a\\0b")]
    [InlineData("two\\nlines")]
    [InlineData("../evil")]
    public async Task An_invalid_name_in_a_file_is_refused(string name)
    {
        string file = _home.File("agent.yaml", $"name: \"{name}\"\n");
        (await StartAsync("--config", file)).AssertRefused(HostConfiguration, "agent name", "--name");
        AssertUntouched();
    }

    [Fact]
    public async Task A_secret_that_others_can_read_is_refused()
    {
        string secret = _home.File("secret", new string('x', 32));
        File.SetUnixFileMode(secret, (UnixFileMode)Convert.ToInt32("644", 8));
        (await StartAsync("--name", "a", "--port", "0", "--join", "127.0.0.1:1", "--secret-file", secret))
            .AssertRefused(HostConfiguration, "chmod 600");
    }

    [Fact]
    [Trait("Tier", "Full")]
    public async Task A_swarm_that_does_not_answer_is_named()
    {
        string secret = _home.File("secret", new string('x', 32));
        File.SetUnixFileMode(secret, UnixFileMode.UserRead | UnixFileMode.UserWrite);
        (await StartAsync("--name", "a", "--port", "0", "--join", "127.0.0.1:1", "--secret-file", secret))
            .AssertRefused(Unreachable, "127.0.0.1:1");
    }

    [Theory]
    [InlineData(3, "agent", "status")]
    [InlineData(3, "campaign", "list")]
    [InlineData(3, "agent", "stop", "nobody")]
    [InlineData(2, "campaign", "run", "nothing.cs")]
    [InlineData(2, "campaign", "destroy")]
    [InlineData(2, "campaign", "list", "--nope")]
    [InlineData(2, "nonsense")]
    public async Task A_command_without_an_agent_or_with_bad_usage_fails_cleanly(
        int exitCode, params string[] arguments)
    {
        CommandResult refused = (await _home.RunAsync(arguments)).AssertRefused(exitCode);
        Assert.Contains("swarm", refused.Error, StringComparison.OrdinalIgnoreCase);
    }

    [RequiresTool("nats-server")]
    [Trait("Tier", "Full")]
    public async Task A_suspended_agent_is_not_reported_as_absent()
    {
        (await StartAsync([.. s_validFlags, "--detach"])).AssertSuccess();
        int agent = (await _home.RunAsync("agent", "status", "-o", "json")).Json.GetProperty("processId").GetInt32();
        Signals.Stop(agent);

        CommandResult[] results = await Task.WhenAll(
            _home.RunAsync("status"), _home.RunAsync("campaign", "list"), _home.RunAsync("agent", "status", "a"));
        Signals.Continue(agent);
        (await _home.RunAsync("agent", "stop", "a")).AssertSuccess();
        await Until.HoldsAsync(() => _home.ProcessIds().Count == 0, s_limit, "the agent and its broker are gone");

        Assert.All(results, result => result.AssertRefused(Unreachable, "suspended", "kill -CONT"));
    }

    private Task<CommandResult> StartAsync(params string[] flags) => _home.RunAsync(["agent", "start", .. flags]);

    // A refused start leaves nothing that blocks a later one.
    private async Task AssertStartsAsync()
    {
        (await StartAsync([.. s_validFlags, "--detach"])).AssertSuccess();
        (await _home.RunAsync("agent", "stop", "a")).AssertSuccess();
        await Until.HoldsAsync(() => _home.ProcessIds().Count == 0, s_limit, "the agent and its broker are gone");
    }

    private void AssertUntouched() =>
        Assert.Empty(Directory.EnumerateFileSystemEntries(Path.Combine(_home.Folder, "state")));
}
