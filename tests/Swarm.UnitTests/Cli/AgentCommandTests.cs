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

    public async Task InitializeAsync() => _agent = await FakeControl.StartAsync();

    public async Task DisposeAsync() => await _agent.DisposeAsync();

    [Fact]
    public async Task A_socket_at_which_an_agent_answers_is_not_taken()
    {
        string settings = Path.Combine(_agent.Folder.FullName, "agent.yaml");

        // The core count is invalid, so no agent starts whichever check runs first.
        await File.WriteAllTextAsync(settings, $"name: fake\nsocket: {_agent.Socket}\ncores: 0\n");
        string state = Path.Combine(_agent.Folder.FullName, "other");
        SwarmLine swarm = new();

        Assert.Equal(78, await swarm.RunAsync("agent", "start", "--config", settings, "--state", state));

        Assert.Contains($"An agent with another state folder already listens at '{_agent.Socket}'", swarm.Error);
        Assert.Equal("fake", (await _agent.Connect().StatusAsync()).Agent);
    }

    [Fact]
    public async Task A_process_that_only_has_the_number_of_an_agent_elsewhere_is_left_alone()
    {
        using Process other = Process.Start("sleep", "60");
        try
        {
            _agent.Status.ProcessId = other.Id;
            SwarmLine swarm = new();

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
    public async Task An_address_that_this_host_does_not_have_is_not_said_to_be_in_use()
    {
        SwarmLine swarm = new();

        Assert.Equal(78, await StartAsync(swarm, "other", "--port", "7411", "--set", "listen=192.0.2.1"));

        Assert.DoesNotContain("in use", swarm.Error);
        Assert.Contains("'listen'", swarm.Error);
    }

    [Fact]
    public async Task A_socket_whose_path_is_too_long_is_no_bug()
    {
        SwarmLine swarm = new();

        // The core count is invalid, so no agent starts whichever check runs first.
        Assert.Equal(78, await StartAsync(swarm, new string('x', 100), "--port", "0", "--set", "cores=0"));

        Assert.Contains("longer than the 107 bytes", swarm.Error);
    }

    [Fact]
    public async Task A_lab_of_which_a_setting_is_misspelt_does_not_begin()
    {
        string sites = Path.Combine(_agent.Folder.FullName, "sites.csv");
        await File.WriteAllTextAsync(sites, "site,Oslo,Rome\nOslo,0,60\nRome,60,0\n");
        SwarmLine swarm = new(("XDG_STATE_HOME", _agent.Folder.FullName));

        Assert.Equal(78, await swarm.RunAsync("lab", "start", sites, "--set", "bogus=1"));

        Assert.Contains("bogus", swarm.Error);
        Assert.Equal(3, await swarm.RunAsync("lab", "stop"));
    }

    [Fact]
    public async Task The_agents_of_a_lab_end_before_what_they_keep_is_removed()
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

            Assert.Equal(0, await new SwarmLine(("XDG_STATE_HOME", _agent.Folder.FullName)).RunAsync("lab", "stop"));

            Assert.False(agent.IsAlive());
            Assert.False(Directory.Exists(state));
        }
        finally
        {
            silent.Kill();
        }
    }

    [Fact]
    public async Task The_last_word_is_found_in_a_log_that_was_begun_anew()
    {
        string log = Path.Combine(_agent.Folder.FullName, "agent.log");
        await File.WriteAllTextAsync(log, "began\nwhy it ended\n");

        Assert.Equal("why it ended", LogTail.LastLineSince(log, 16 << 20));
        Assert.Null(LogTail.LastLineSince(log, new FileInfo(log).Length));
    }

    private Task<int> StartAsync(SwarmLine swarm, string folder, params string[] flags) => swarm.RunAsync(
        ["agent", "start", "--name", "other", "--state", Path.Combine(_agent.Folder.FullName, folder), .. flags]);
}
