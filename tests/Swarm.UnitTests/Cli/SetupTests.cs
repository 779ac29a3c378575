using System.Net;
using Swarm.Agent.Configuration;
using Swarm.Cli;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;
using Swarm.Cli.Setup;
using Swarm.Model;
using Swarm.Sdk;
using Xunit;

namespace Swarm.UnitTests.Cli;

public sealed class SetupTests : IDisposable
{
    private readonly DirectoryInfo _home = Directory.CreateTempSubdirectory("swarm-setup-");
    private readonly CommandContext _context;

    public SetupTests() => _context = new CapturedContext { Variables = { ["HOME"] = _home.FullName } }.Reset();

    [Fact]
    public async Task Remembered_settings_mean_the_same_later_and_yield_to_flags()
    {
        ResolvedAgentConfig saved = await SaveAsync(
            "name=hpc", "fabric.root=/a $b/\"c\\: #é", "grace=36h", "tags=null,no", "advertise=[fd00::1]:7411",
            "allow.0.owners=@founder,*", "allow.0.data=raw", "allow.1.owners=ann", "plugins=shell");

        Assert.Equal(
            saved.Settings.Effective.Select(one => (one.Key, one.Value)),
            Resolve().Settings.Effective.Select(one => (one.Key, one.Value)));
        Assert.Equal(["other"], AgentHost.OptionsOf(Resolve("tags=other").Settings.Configuration).Tags);
        Assert.Single(RememberedSettings.NotesOn(Resolve("port=7500").Settings));
        Assert.Contains("settings.yaml", Assert.Single(RememberedSettings.NotesOn(Resolve().Settings)));
    }

    [Theory]
    [InlineData(7411, 0)]
    [InlineData(7600, 1)]
    public async Task A_remembered_port_that_is_not_the_advertised_one_gets_a_note(int port, int notes)
    {
        await SaveAsync("name=hpc", "advertise=127.0.0.1:7411", $"port={port}");

        Assert.Equal(notes, RememberedSettings.NotesOn(Resolve().Settings).Count());
    }

    [Fact]
    public async Task A_name_or_a_state_folder_selects_the_remembered_agent()
    {
        await SaveAsync("name=one", "state=relative", "fabric.root=data");
        await SaveAsync("name=two");

        Assert.Equal(Path.GetFullPath("data"), Resolve("name=one").Settings.Get("Fabric:Root"));
        Assert.Equal("one", Resolve("state=relative/").Name);
        Assert.False(Resolve("name=three").IsRemembered);
        Assert.False(Resolve("name=two", "state=elsewhere").IsRemembered);
        Assert.Contains("--name", Assert.Throws<HostConfigurationException>(() => Resolve()).Message);
    }

    [Theory]
    [InlineData("192.0.2.7", "tags=a", "7412 7413 7414 0.0.0.0 7411")]
    [InlineData("fd00::7", "broker.port=9000", "7413 7414 :: 7411")]
    [InlineData("127.0.0.1", "advertise=hub:7499", "7412 7413 7414 127.0.0.1 7411")]
    [InlineData("192.0.2.7", "listen=192.0.2.8", "7412 7413 7414 192.0.2.8 7411")]
    public void Addresses_and_ports_complete_what_the_user_gave(string own, string given, string added) => Assert.Equal(
        added.Split(' '),
        NetworkDefaults.For(Resolve(given).Settings, 7411, IPAddress.Parse(own)).Select(one => one.Value));

    [Theory]
    [InlineData("hub")]
    [InlineData("fd00::1")]
    [InlineData("hub:0")]
    public void An_advertised_address_without_a_port_is_refused_with_its_key(string address) => Assert.Contains(
        $"'advertise' is '{address}'; write host:port",
        Assert.Throws<HostConfigurationException>(() => AgentHost.Validate(new() { Advertise = address })).Message);

    [Fact]
    public async Task Remembered_members_serve_commands_for_the_swarm_but_not_those_for_one_agent()
    {
        Directory.CreateDirectory(_context.Locator.UserFolder);
        await MemberMemory.SaveAsync(["a:7411", "b:7411", "a:7411"], _context.Locator);

        Assert.Equal(["a:7411", "b:7411"], _context.LocateAll().Select(one => one.Text));
        Assert.Throws<SwarmException>(() => _context.Locate(null));
    }

    [Fact]
    public async Task An_invitation_on_the_command_line_is_refused_and_not_repeated()
    {
        CliRunner cli = new();

        Assert.Equal(ExitCode.Usage, await cli.RunAsync("join", "swarm-join-invite-abc"));
        Assert.DoesNotContain("abc", cli.Error);
    }

    [Theory]
    [InlineData("")]
    [InlineData("hello")]
    [InlineData("swarm-join-invite-AQ")]
    public Task Other_text_is_no_invitation(string text) => Assert.ThrowsAsync<FormatException>(
        () => JoinCommand.RunAsync(
            new(new(null, []), AsService: false, Address: null),
            _context with
            {
                Terminal = new(TextWriter.Null, TextWriter.Null, false, false) { Input = new StringReader(text) },
            },
            CancellationToken.None));

    [Fact]
    public async Task The_campaign_that_tests_a_host_is_valid_and_small()
    {
        using SwarmClient client = SwarmClient.Connect([AgentAddress.OfSocket("first", $"{_home}/unused.sock")]);

        Assert.InRange((await JoinCheck.SignAsync(client, "first", "new", CancellationToken.None)).Length, 1, 4096);
    }

    [Fact]
    public async Task A_host_that_reaches_its_swarm_on_loopback_listens_only_there()
    {
        HostSetup setup = new(AgentCommandLine.OfName("new").With("Port", "0"), asService: false, _context);

        await setup.PrepareAsync(new HostPort("127.0.0.1", 7411), isTrusted: false, CancellationToken.None);

        Assert.Equal(("127.0.0.1", $"127.0.0.1:{setup.Options.Port}"), (setup.Options.Listen, setup.Endpoint));
        Assert.Contains("@founder", Assert.Single(setup.Options.Allow).Owners);
    }

    [Theory]
    [InlineData("0.0.0.0", null, "127.0.0.7:7500")]
    [InlineData("0.0.0.0", "hub:7499", "hub:7499")]
    [InlineData("127.0.0.1", null, null)]
    public void The_address_of_the_set_up_is_advertised_unless_one_was_set(string listen, string? set, string? told)
    {
        HomeAddress.Save(_home.FullName, IPAddress.Parse("127.0.0.7"));
        AgentOptions options = new() { State = _home.FullName, Listen = listen, Advertise = set };

        Assert.Equal(told, AgentHost.AdvertisedBy(options, IPAddress.Parse(listen), 7500));
    }

    [Fact]
    public async Task A_data_root_that_contains_the_keys_is_refused()
    {
        CliRunner cli = new(("HOME", _home.FullName));

        await cli.RunAsync("init", "--set", $"fabric.root={_home}", "--set", "broker.executable=/bin/false");

        Assert.Contains("only data", cli.Error);
        Assert.Empty(_home.GetFileSystemInfos());
    }

    public void Dispose() => _home.Delete(recursive: true);

    private ResolvedAgentConfig Resolve(params string[] settings) =>
        ResolvedAgentConfig.Resolve(new(null, [.. settings.Select(Setting.OfFlag)]), _context);

    private async Task<ResolvedAgentConfig> SaveAsync(params string[] settings)
    {
        ResolvedAgentConfig config = Resolve(settings);
        await RememberedSettings.SaveAsync(config, _context.Locator);
        return config;
    }
}
