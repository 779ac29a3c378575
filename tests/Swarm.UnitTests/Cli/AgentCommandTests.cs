using System.Diagnostics;
using Swarm.Agent.Platform;
using Swarm.Cli.Agent;
using Swarm.UnitTests.Sdk;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>Starting and stopping an agent, and the effects on other agents and processes.</summary>
public sealed class AgentCommandTests : IAsyncLifetime
{
    private FakeControl _agent = null!;

    public async ValueTask InitializeAsync() => _agent = await FakeControl.StartAsync();

    public async ValueTask DisposeAsync() => await _agent.DisposeAsync();

    [Fact]
    public async Task Start_refuses_a_socket_that_another_agent_listens_on()
    {
        string settings = Path.Combine(_agent.Folder.FullName, "agent.yaml");

        // The core count is invalid, so no agent starts whichever check runs first.
        await File.WriteAllTextAsync(settings, $"name: fake\nsocket: {_agent.Socket}\ncores: 0\n");
        string state = Path.Combine(_agent.Folder.FullName, "other");
        CliRunner swarm = new();

        Assert.Equal(78, await swarm.RunAsync("agent", "start", "--config", settings, "--state", state));

        Assert.Contains($"An agent with another state folder already listens at '{_agent.Socket}'", swarm.Error);
        Assert.Equal("fake", (await _agent.Connect().StatusAsync()).Agent);
    }

    [Fact]
    public async Task Stop_spares_a_local_process_that_has_the_pid_of_a_remote_agent()
    {
        using Process other = Process.Start("sleep", "60");
        try
        {
            _agent.Status.ProcessId = other.Id;
            CliRunner swarm = new();

            Assert.Equal(0, await swarm.RunAsync("agent", "stop", _agent.Socket, "--now"));

            Assert.True(_agent.IsStopped);
            Assert.False(other.HasExited);
        }
        finally
        {
            other.Kill();
        }
    }

    [Fact]
    public async Task A_foreign_listen_address_is_not_reported_as_in_use()
    {
        CliRunner swarm = new();

        Assert.Equal(78, await StartAsync(swarm, "other", "--port", "7411", "--set", "listen=192.0.2.1"));

        Assert.DoesNotContain("in use", swarm.Error);
        Assert.Contains("'listen'", swarm.Error);
    }

    [Fact]
    public async Task A_socket_path_that_is_too_long_is_a_configuration_error()
    {
        CliRunner swarm = new();

        // The core count is invalid, so no agent starts whichever check runs first.
        Assert.Equal(78, await StartAsync(swarm, new string('x', 100), "--port", "0", "--set", "cores=0"));

        Assert.Contains("longer than the 107 bytes", swarm.Error);
    }

    [Fact]
    public async Task A_lab_with_a_misspelt_setting_does_not_start()
    {
        string sites = Path.Combine(_agent.Folder.FullName, "sites.csv");
        await File.WriteAllTextAsync(sites, "site,Oslo,Rome\nOslo,0,60\nRome,60,0\n");
        CliRunner swarm = new(("XDG_STATE_HOME", _agent.Folder.FullName));

        Assert.Equal(78, await swarm.RunAsync("lab", "start", sites, "--set", "bogus=1"));

        Assert.Contains("bogus", swarm.Error);
        Assert.Equal(3, await swarm.RunAsync("lab", "stop"));
    }

    [Fact]
    public async Task Lab_stop_ends_the_agents_and_removes_their_state()
    {
        string root = Path.Combine(_agent.Folder.FullName, "swarm");
        string state = Directory.CreateDirectory(Path.Combine(root, "oslo-1")).FullName;
        string lab = Directory.CreateDirectory(Path.Combine(root, ".lab")).FullName;
        await File.WriteAllTextAsync(Path.Combine(lab, "agents"), "oslo-1\n");
        using Process silent = Process.Start("sleep", "60");
        try
        {
            PidFile agent = new(silent.Id, ProcessTable.StartOf(silent.Id));
            agent.Write(state);

            Assert.Equal(0, await new CliRunner(("XDG_STATE_HOME", _agent.Folder.FullName)).RunAsync("lab", "stop"));

            Assert.False(agent.IsAlive());
            Assert.False(Directory.Exists(state));
        }
        finally
        {
            silent.Kill();
        }
    }

    [Fact]
    public async Task The_last_line_is_found_in_a_rotated_log()
    {
        string log = Path.Combine(_agent.Folder.FullName, "agent.log");
        await File.WriteAllTextAsync(log, "began\nwhy it ended\n");

        Assert.Equal("why it ended", LogTail.LastLineSince(log, 16 << 20));
        Assert.Null(LogTail.LastLineSince(log, new FileInfo(log).Length));
    }

    private Task<int> StartAsync(CliRunner swarm, string folder, params string[] flags) => swarm.RunAsync(
        ["agent", "start", "--name", "other", "--state", Path.Combine(_agent.Folder.FullName, folder), .. flags]);
}
