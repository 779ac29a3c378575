using System.Net;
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
        Assert.InRange(AgentHost.ChooseAndSavePort(_state.FullName, IPAddress.Loopback), 12_000, 19_999);
}
