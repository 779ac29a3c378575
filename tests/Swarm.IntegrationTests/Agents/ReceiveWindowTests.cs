using System.Buffers.Binary;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using Grpc.Core;
using Swarm.Agent.Security.Tls;
using Swarm.Protocol.Rpc;
using Swarm.Protocol.V1;
using Xunit;

namespace Swarm.IntegrationTests.Agents;

/// <summary>How much a caller may send ahead to an agent's port.</summary>
[Trait("Tier", "Full")]
public sealed class ReceiveWindowTests
{
    [RequiresTool("nats-server")]
    public async Task The_window_fills_a_long_path_but_a_caller_without_a_certificate_cannot_use_it()
    {
        await using LiveSwarm swarm = await LiveSwarm.StartAsync("a");
        using AgentChannel channel = new(
            new Uri($"https://{swarm["a"].Options.Endpoint}"),
            new AgentChannelOptions { ValidateServer = ServerCertificateValidator.PinFirst().Accepts });
        Peer.PeerClient client = new(channel.Invoker);
        Task<TrustList> SendAsync(int bytes) =>
            client.TrustAsync(new() { Text = new string('x', bytes) }).ResponseAsync;

        Assert.Equal(16 << 20, await ReadStreamWindowAsync(swarm["a"].Options.Port));
        for (int i = 0; i < 8; i++)
        {
            await SendAsync(600 << 10);
        }

        RpcException dropped = await Assert.ThrowsAsync<RpcException>(() => SendAsync(2 << 20));
        Assert.Equal(StatusCode.Unavailable, dropped.StatusCode);
        await SendAsync(0);
    }

    // The server's first frame has its settings, of which number 4 is the window.
    private static async Task<int> ReadStreamWindowAsync(int port)
    {
        using TcpClient tcp = new();
        await tcp.ConnectAsync(IPAddress.Loopback, port);
        await using SslStream tls = new(tcp.GetStream(), false, ServerCertificateValidator.PinFirst().Accepts);
        await tls.AuthenticateAsClientAsync(
            new SslClientAuthenticationOptions { ApplicationProtocols = [SslApplicationProtocol.Http2] });
        await tls.WriteAsync("PRI * HTTP/2.0\r\n\r\nSM\r\n\r\n"u8.ToArray());
        byte[] header = new byte[9];
        await tls.ReadExactlyAsync(header);
        byte[] settings = new byte[header[2]];
        await tls.ReadExactlyAsync(settings);
        return BinaryPrimitives.ReadInt32BigEndian(settings.Chunk(6).Single(one => one[1] == 4).AsSpan(2));
    }
}
