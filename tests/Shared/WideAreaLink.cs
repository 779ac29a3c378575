using System.Net;
using System.Net.Sockets;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Platform;

namespace Swarm.Tests;

/// <summary>The only path between two hosts: a TCP forwarder that can be cut and mended.</summary>
internal sealed class WideAreaLink : IAsyncDisposable
{
    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _stop = new();
    private readonly TaskSet _tasks = new();
    private volatile CancellationTokenSource _open = new();
    private long _bytes;

    internal WideAreaLink(int port)
    {
        Port = port;
        _listener.Start();
        _tasks.Start(AcceptAsync);
    }

    /// <summary>The port that it leads to.</summary>
    internal int Port { get; set; }

    /// <summary>A connection breaks when it has carried this much in one direction.</summary>
    internal long MaxBytes { get; init; } = long.MaxValue;

    /// <summary>A connection that has carried a mebibyte in one direction waits for this.</summary>
    internal Task Congestion { get; init; } = Task.CompletedTask;

    /// <summary>Whether it refuses all connections after the first.</summary>
    internal bool IsForOne { get; init; }

    /// <summary>What all connections have carried.</summary>
    internal long Bytes => Interlocked.Read(ref _bytes);

    internal string Address => $"{_listener.LocalEndpoint}";

    internal Task CutAsync() => _open.CancelAsync();

    internal void Mend() => Interlocked.Exchange(ref _open, new CancellationTokenSource()).Dispose();

    public async ValueTask DisposeAsync()
    {
        await _stop.CancelAsync();
        await CutAsync();
        await _tasks.WhenAllAsync();
        _listener.Dispose();
        _open.Dispose();
        _stop.Dispose();
    }

    private async Task AcceptAsync()
    {
        do
        {
            Socket caller = await _listener.AcceptSocketAsync(_stop.Token);
            _tasks.Start(() => ForwardAsync(caller));
        }
        while (!IsForOne);
        _listener.Stop();
    }

    private async Task ForwardAsync(Socket caller)
    {
        caller.NoDelay = true;
        await using NetworkStream near = new(caller, ownsSocket: true);
        using Socket callee = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        CancellationToken open = _open.Token;
        await callee.ConnectAsync(IPAddress.Loopback, Port, open);
        await using NetworkStream far = new(callee);
        await Splice.RaceAsync(token => CopyAsync(near, far, token), token => CopyAsync(far, near, token), open);
    }

    private async Task CopyAsync(NetworkStream from, NetworkStream to, CancellationToken cancellationToken)
    {
        byte[] buffer = new byte[64 << 10];
        for (long sum = 0; sum < MaxBytes && await from.ReadAsync(buffer, cancellationToken) is > 0 and int count;)
        {
            await to.WriteAsync(buffer.AsMemory(0, count), cancellationToken);
            sum += count;
            Interlocked.Add(ref _bytes, count);
            await (sum >= 1 << 20 ? Congestion.WaitAsync(cancellationToken) : Task.CompletedTask);
        }
    }
}
