using System.Net;
using System.Net.Sockets;
using Connection = (System.Net.Sockets.Socket Socket, bool IsProxied);

namespace Swarm.Agent.Platform;

/// <summary>
/// Opens the TCP connections to agents and brokers. Where there are two ways, the preferred one has a head start and
/// the first connection wins: a direct one before a proxy's, and the resolver's first address family before the other.
/// </summary>
/// <param name="proxy">The proxy; null for none.</param>
internal sealed class TcpDialer(HttpProxy? proxy)
{
    private static readonly TimeSpan s_headStart = TimeSpan.FromMilliseconds(200);

    // A firewall drops the direct attempt in silence, and the caller's timeout must not hide why the proxy refused.
    private static readonly TimeSpan s_afterRefusal = TimeSpan.FromSeconds(1.5);

    /// <summary>Connects without a proxy.</summary>
    internal static TcpDialer Direct { get; } = new(null);

    /// <summary>Connects to a host name or an IP address.</summary>
    /// <returns>The socket, and whether its remote end is a proxy.</returns>
    /// <exception cref="SocketException">The host is unreachable, or the proxy refuses.</exception>
    internal async ValueTask<Connection> ConnectAsync(string host, int port, CancellationToken cancellationToken)
    {
        HostPort target = new(host, port);
        return await (proxy is null || target.IsLocal ? DialAsync(target, cancellationToken) : RaceAsync(
            token => DialAsync(target, token),
            token => TunnelAsync(proxy, target, token),
            s_afterRefusal,
            cancellationToken));
    }

    /// <summary>The same as a stream.</summary>
    internal async ValueTask<Stream> OpenAsync(Uri address, CancellationToken cancellationToken) => new NetworkStream(
        (await ConnectAsync(address.IdnHost, address.Port, cancellationToken)).Socket, ownsSocket: true);

    private static async Task<Connection> TunnelAsync(
        HttpProxy proxy, HostPort target, CancellationToken cancellationToken)
    {
        Socket? socket = null;
        try
        {
            (socket, _) = await DialAsync(proxy.Address, cancellationToken);
            await proxy.OpenTunnelAsync(socket, target, cancellationToken);
            return (socket, true);
        }
        catch (SocketException down) when (socket is null)
        {
            throw proxy.Failure($"cannot be reached ({down.Message}): check 'peers.proxy'");
        }
        catch
        {
            socket?.Dispose();
            throw;
        }
    }

    private static async Task<Connection> DialAsync(HostPort target, CancellationToken cancellationToken)
    {
        // A lookup that has begun ignores its token.
        IPAddress[] addresses = IPAddress.TryParse(target.Host, out IPAddress? literal) ? [literal]
            : target.Host.Length > byte.MaxValue - 1 ? []
            : await Dns.GetHostAddressesAsync(target.Host, cancellationToken).WaitAsync(cancellationToken);
        return await (addresses.GroupBy(address => address.AddressFamily).ToArray() switch
        {
            [var first, var second] => RaceAsync(
                token => DialAsync([.. first], target.Port, token),
                token => DialAsync([.. second], target.Port, token),
                Timeout.InfiniteTimeSpan,
                cancellationToken),
            _ => DialAsync(addresses, target.Port, cancellationToken),
        });
    }

    private static async Task<Connection> DialAsync(
        IPAddress[] addresses, int port, CancellationToken cancellationToken)
    {
        foreach ((int index, IPAddress address) in addresses.Index())
        {
            Socket socket = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
            try
            {
                await socket.ConnectAsync(address, port, cancellationToken);
                return (socket, false);
            }
            catch (SocketException) when (index < addresses.Length - 1)
            {
                socket.Dispose();
            }
            catch
            {
                socket.Dispose();
                throw;
            }
        }

        throw new SocketException((int)SocketError.HostNotFound);
    }

    // The patience is how long the preferred way may still take when the other has failed.
    private static async Task<Connection> RaceAsync(
        Func<CancellationToken, Task<Connection>> preferred,
        Func<CancellationToken, Task<Connection>> other,
        TimeSpan patience,
        CancellationToken cancellationToken)
    {
        using CancellationTokenSource over = CancellationTokenSource.CreateLinkedTokenSource(cancellationToken);
        Task<Connection> first = preferred(over.Token);
        await Signal.WaitAsync([first], s_headStart, TimeProvider.System, CancellationToken.None);
        if (first.IsCompletedSuccessfully)
        {
            return await first;
        }

        Task<Connection> second = other(over.Token);
        Task<Connection> earlier = await Task.WhenAny(first, second);
        over.CancelAfter(
            earlier.IsCompletedSuccessfully ? TimeSpan.Zero : earlier == second ? patience : Timeout.InfiniteTimeSpan);
        await ((Task)Task.WhenAll(first, second)).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        if (first.IsCompletedSuccessfully && second.IsCompletedSuccessfully)
        {
            (await second).Socket.Dispose();
        }

        return (first.Exception?.InnerException, second.Exception?.InnerException) switch
        {
            (SocketException one, SocketException two) when one.Message != two.Message =>
                throw new SocketException((int)one.SocketErrorCode, $"{one.Message}; {two.Message}"),
            _ => await (first.IsCompletedSuccessfully ? first : second),
        };
    }
}
