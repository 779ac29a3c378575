using System.Net;
using System.Net.Sockets;
using Swarm.Agent.Platform;
using Xunit;

namespace Swarm.IntegrationTests.Peers;

/// <summary>This relies on a private member of .NET, so it shows when an update has removed that.</summary>
public sealed class InlineReceiverTests
{
    [Fact]
    public Task A_datagram_needs_no_thread_of_the_pool_but_a_backlog_moves_there() => Task.Run(async () =>
    {
        using CancellationTokenSource limit = new(TimeSpan.FromSeconds(30));
        using Socket socket = new(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        socket.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        InlineReceiver receiver = new(socket);
        void Send() => socket.SendTo([1], socket.LocalEndPoint!);
        async Task<(bool, bool)> UsesPoolAsync()
        {
            await receiver.ReceiveAsync(new byte[1], limit.Token);
            bool first = Thread.CurrentThread.IsThreadPoolThread;
            Send();
            socket.Poll(TimeSpan.FromSeconds(30), SelectMode.SelectRead);
            await receiver.ReceiveAsync(new byte[1], limit.Token);
            return (first, Thread.CurrentThread.IsThreadPoolThread);
        }

        Task<(bool, bool)> usesPool = UsesPoolAsync();
        Send();

        Assert.Equal((false, true), await usesPool);
    });
}
