using System.Collections.Concurrent;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Swarm.Lab.Nodes;

/// <summary>Both ends of a test connection between two hosts of an inventory. No data is exchanged.</summary>
internal sealed class AddressProbe : IDisposable
{
    private static readonly TimeSpan s_limit = TimeSpan.FromSeconds(5);

    private readonly ConcurrentQueue<TcpListener> _listeners = [];

    /// <summary>This host's addresses that another host could use.</summary>
    internal static string[] ListAddresses() =>
    [
        .. NetworkInterface.GetAllNetworkInterfaces().SelectMany(device => device.GetIPProperties().UnicastAddresses)
            .Where(one => !IPAddress.IsLoopback(one.Address) && !one.Address.IsIPv6LinkLocal)
            .Select(one => $"{one.Address}"),
    ];

    /// <summary>Why a port cannot be reached; null if it can.</summary>
    internal static async Task<string?> GetDialErrorAsync(string address, int port)
    {
        using CancellationTokenSource late = new(s_limit);
        try
        {
            using Socket socket = new(SocketType.Stream, ProtocolType.Tcp);
            await socket.ConnectAsync(IPAddress.Parse(address), port, late.Token);
            return null;
        }
        catch (Exception failure) when (failure is SocketException or OperationCanceledException)
        {
            return failure is SocketException ? failure.Message : $"no answer within {s_limit.TotalSeconds} s";
        }
    }

    /// <summary>Opens a port until disposal; null if the address is not this host's.</summary>
    internal int? Listen(string address)
    {
        try
        {
            TcpListener listener = new(IPAddress.Parse(address), 0);
            _listeners.Enqueue(listener);
            listener.Start();
            return ((IPEndPoint)listener.LocalEndpoint).Port;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    /// <summary>Closes the ports. Others may be opened afterwards.</summary>
    public void Dispose()
    {
        while (_listeners.TryDequeue(out TcpListener? listener))
        {
            listener.Dispose();
        }
    }
}
