using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;

namespace Swarm.IntegrationTests.Movers;

/// <summary>A TCP proxy that injects one fault into a server's data: it cuts the connection or flips a bit.</summary>
internal sealed class FaultyProxy : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly ConcurrentDictionary<Task, bool> _connections = new();
    private readonly int _server;
    private readonly Task _serving;
    private long _cutAfter = long.MaxValue;
    private long _flipAt = long.MaxValue;

    internal FaultyProxy(int server)
    {
        _server = server;
        _listener.Start();
        _serving = ServeAsync();
    }

    internal int Port => ((IPEndPoint)_listener.LocalEndpoint).Port;

    /// <summary>How many bytes the server sent through it.</summary>
    internal long Passed { get; private set; }

    /// <summary>The number of faults injected.</summary>
    internal int Faults { get; private set; }

    /// <summary>Cuts the next connection that carries this many bytes.</summary>
    internal void CutAfter(long sizeBytes) => _cutAfter = sizeBytes;

    /// <summary>Flips the byte at this offset of the next connection that reaches it.</summary>
    internal void FlipAt(long offset) => _flipAt = offset;

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        _listener.Stop();
        await _serving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        await Task.WhenAll(_connections.Keys).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        _stop.Dispose();
    }

    private async Task ServeAsync()
    {
        while (!_stop.IsCancellationRequested)
        {
            Socket client = await _listener.AcceptSocketAsync(_stop.Token);
            _connections[ConnectAsync(client)] = true;
        }
    }

    private async Task ConnectAsync(Socket client)
    {
        using (client)
        using (Socket server = new(SocketType.Stream, ProtocolType.Tcp))
        {
            await server.ConnectAsync(IPAddress.Loopback, _server, _stop.Token);
            Task there = ForwardAsync(client, server, (_, _) => true);
            long sent = 0;
            await ForwardAsync(server, client, (piece, length) => Inject(piece.AsSpan(0, length), ref sent));
            server.Close();
            await there.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        }
    }

    private bool Inject(Span<byte> piece, ref long sent)
    {
        if (_flipAt >= sent && _flipAt < sent + piece.Length)
        {
            piece[(int)(_flipAt - sent)] ^= 1;
            _flipAt = long.MaxValue;
            Faults++;
        }

        sent += piece.Length;
        Passed += piece.Length;
        if (sent < _cutAfter)
        {
            return true;
        }

        _cutAfter = long.MaxValue;
        Faults++;
        return false;
    }

    private async Task ForwardAsync(Socket from, Socket to, Func<byte[], int, bool> pass)
    {
        byte[] buffer = new byte[64 << 10];
        while (await from.ReceiveAsync(buffer, _stop.Token) is > 0 and int sizeBytes)
        {
            bool goesOn = pass(buffer, sizeBytes);
            await to.SendAsync(buffer.AsMemory(0, sizeBytes), _stop.Token);
            if (!goesOn)
            {
                break;
            }
        }

        // Data already sent still arrives; the other side then sees the end of the stream and closes.
        to.Shutdown(SocketShutdown.Send);
    }
}
