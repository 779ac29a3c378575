using System.IO.Pipelines;
using System.Net;
using System.Net.Sockets;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Lab;

/// <summary>
/// A local TCP proxy that adds the emulated latency to the broker's host. The broker is a separate program, so the
/// delay cannot be added on its side.
/// </summary>
internal sealed class LabRelay : IAsyncDisposable
{
    private readonly LabNetwork _network;
    private readonly string _host;
    private readonly Uri _broker;
    private readonly TimeProvider _time;
    private readonly TcpListener _port = new(IPAddress.Loopback, 0);
    private readonly CancellationTokenSource _ending = new();
    private readonly TaskSet _connections = new();
    private readonly Task _accepting;

    /// <summary>Starts the proxy to the broker that agent <paramref name="host"/> runs.</summary>
    internal LabRelay(LabNetwork network, string host, Uri broker, TimeProvider time)
    {
        _network = network;
        _host = host;
        _broker = broker;
        _time = time;
        _port.Start();
        Url = $"{broker.Scheme}://{_port.LocalEndpoint}";
        _accepting = AcceptAsync();
    }

    /// <summary>The proxy's URL, to use instead of the broker's.</summary>
    internal string Url { get; }

    /// <summary>Closes the port and all proxied connections.</summary>
    public async ValueTask DisposeAsync()
    {
        await _ending.CancelAsync();
        _port.Dispose();
        await _accepting;
        await _connections.WhenAllAsync();
        _ending.Dispose();
    }

    private async Task AcceptAsync()
    {
        try
        {
            while (true)
            {
                Socket caller = await _port.AcceptSocketAsync(_ending.Token);
                _connections.Start(() => CarryAsync(caller));
            }
        }
        catch (OperationCanceledException)
        {
            // The agent is shutting down.
        }
    }

    private async Task CarryAsync(Socket caller)
    {
        caller.NoDelay = true;
        await using NetworkStream near = new(caller, ownsSocket: true);
        using Socket called = new(SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        try
        {
            await called.ConnectAsync(_broker.Host, _broker.Port, _ending.Token);
        }
        catch (Exception error) when (error is SocketException or OperationCanceledException)
        {
            // The client sees a closed connection, as it would without the proxy.
            return;
        }

        await using NetworkStream far = new(called);
        (EmulatedPath here, EmulatedPath back) = _network.PathsTo(_host)!.Value;

        // When one direction ends it closes its destination, which ends the other.
        await Task.WhenAll(
            here.ForwardAsync(PipeReader.Create(far), PipeWriter.Create(near), _ending.Token),
            back.ForwardAsync(PipeReader.Create(near), PipeWriter.Create(far), _ending.Token));
    }
}
