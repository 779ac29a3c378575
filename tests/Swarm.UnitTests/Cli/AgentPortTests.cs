using System.Net;
using System.Net.Sockets;
using Swarm.Cli.Agent;
using Xunit;

namespace Swarm.UnitTests.Cli;

/// <summary>The port that an agent chooses with <c>--port 0</c>.</summary>
public sealed class AgentPortTests : IDisposable
{
    private readonly DirectoryInfo _state = Directory.CreateTempSubdirectory("swarm-ut-");

    public void Dispose() => _state.Delete(recursive: true);

    [Fact]
    public void The_port_is_below_the_ephemeral_and_broker_ranges() =>
        Assert.InRange(AgentPorts.ChooseAndSave(_state.FullName, IPAddress.Loopback), 12_000, 19_999);

    [Fact]
    public void The_ports_of_the_log_that_follow_it_are_free_too()
    {
        int first = AgentPorts.ChooseAndSave(_state.FullName, IPAddress.Loopback, 4);
        using TcpListener other = new(IPAddress.Loopback, first + 2);
        other.Start();

        Assert.Equal(first, AgentPorts.ChooseAndSave(_state.FullName, IPAddress.Loopback));
        Assert.NotInRange(AgentPorts.ChooseAndSave(_state.FullName, IPAddress.Loopback, 4), first - 1, first + 2);
    }

    [Fact]
    public void No_agent_takes_a_port_that_another_may_need_for_the_log() => Assert.Distinct(
        Enumerable.Range(0, 200).SelectMany(i => Enumerable.Range(
            AgentPorts.ChooseAndSave(_state.CreateSubdirectory($"{i}").FullName, IPAddress.Loopback), 4)).ToList());

    [Fact]
    public void Agents_that_do_not_listen_yet_choose_different_ports() => Assert.Distinct(
        Enumerable.Range(0, 100).SelectMany(i => Enumerable.Range(
            AgentPorts.ChooseAndSave(_state.CreateSubdirectory($"{i}").FullName, IPAddress.Loopback, 4), 4)).ToList());
}
