using System.Net.Sockets;
using System.Text;
using Xunit;

namespace Swarm.EndToEndTests;

/// <summary>The sd_notify protocol, against a socket that stands in for systemd.</summary>
public sealed class SystemdTests
{
    private static readonly TimeSpan s_timeout = TimeSpan.FromSeconds(90);

    [RequiresTool("nats-server")]
    public async Task An_agent_reports_ready_once_it_serves_and_stopping_before_it_exits()
    {
        await using TestHome home = new();
        using Socket systemd = new(AddressFamily.Unix, SocketType.Dgram, ProtocolType.Unspecified);
        systemd.Bind(new UnixDomainSocketEndPoint(home.File("notify")));
        await using TestAgent agent =
            new(home, "solo", launch: new AgentLaunchOptions([], [new("NOTIFY_SOCKET", home.File("notify"))], []));

        agent.Launch();

        Assert.Equal("READY=1", await ReceiveAsync(systemd));
        Assert.True(File.Exists(home.SocketOf("solo")));
        Signals.Interrupt(agent.ProcessId);
        Assert.Equal("STOPPING=1", await ReceiveAsync(systemd));
        Assert.Equal(0, (await agent.WaitForExitAsync(s_timeout)).ExitCode);
    }

    private static async Task<string> ReceiveAsync(Socket socket)
    {
        byte[] datagram = new byte[256];
        return Encoding.ASCII.GetString(datagram, 0, await socket.ReceiveAsync(datagram).WaitAsync(s_timeout));
    }
}
