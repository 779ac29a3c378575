using System.Globalization;
using System.Net.Sockets;
using System.Text;
using Swarm.Plugins.Movers;

namespace Swarm.Agent.Platform;

/// <summary>An HTTP proxy that opens tunnels on CONNECT requests.</summary>
/// <param name="Address">Where it listens.</param>
/// <param name="User">The user for Basic authentication; null for none.</param>
/// <param name="PasswordFile">Is read for each tunnel, so that the password can change.</param>
internal sealed record HttpProxy(HostPort Address, string? User, string? PasswordFile)
{
    private const int MaxHeadBytes = 16 << 10;

    /// <summary>Turns a connection to the proxy into one to the target.</summary>
    /// <exception cref="SocketException">The proxy refuses; the message names the remedy.</exception>
    internal async Task OpenTunnelAsync(Socket socket, HostPort target, CancellationToken cancellationToken)
    {
        string request = $"CONNECT {target} HTTP/1.1\r\nHost: {target}\r\n{GetLoginHeader()}\r\n";
        await socket.SendAsync(Encoding.ASCII.GetBytes(request), cancellationToken);

        // Only the status is reported, because an error page may quote the request with its login.
        int? status = await ReadStatusAsync(socket, cancellationToken);
        if (status is not (>= 200 and < 300))
        {
            throw Failure(status switch
            {
                null => "does not answer in HTTP: check 'peers.proxy'",
                401 or 407 when User is null =>
                    $"requires a login (HTTP {status}): set 'peers.proxyUser' and 'peers.proxyPasswordFile', or "
                    + "SWARM_PEERS__PROXYUSER and SWARM_PEERS__PROXYPASSWORDFILE",
                401 or 407 => $"rejects the Basic login (HTTP {status}): check 'peers.proxyUser' and its password",
                403 or 405 => $"forbids a tunnel to {target} (HTTP {status}): ask its administrator to allow CONNECT "
                    + "to that host and port, or use a port that it allows, usually 443",
                _ => $"cannot reach {target} (HTTP {status})",
            });
        }
    }

    /// <summary>An error that names this proxy.</summary>
    internal SocketException Failure(string what) =>
        new((int)SocketError.HostUnreachable, $"the proxy {Address} {what}");

    // Byte by byte, because what follows the head belongs to the tunnel: a broker speaks first.
    private static async Task<int?> ReadStatusAsync(Socket socket, CancellationToken cancellationToken)
    {
        byte[] head = new byte[MaxHeadBytes];
        int length = 0;
        while (head.AsSpan(0, length) is not ([.., (byte)'\n', (byte)'\r', (byte)'\n'] or [.., (byte)'\n', (byte)'\n']))
        {
            if (length == head.Length || await socket.ReceiveAsync(head.AsMemory(length++, 1), cancellationToken) == 0)
            {
                return null;
            }
        }

        return Encoding.ASCII.GetString(head, 0, length).Split() is ["HTTP/1.0" or "HTTP/1.1", var code, ..]
            && int.TryParse(code, CultureInfo.InvariantCulture, out int status) ? status : null;
    }

    private string GetLoginHeader()
    {
        try
        {
            string? login = User is null ? null : $"{User}:{SecretFile.Read(PasswordFile, "peers.proxyPasswordFile")}";
            return login is null ? ""
                : $"Proxy-Authorization: Basic {Convert.ToBase64String(Encoding.UTF8.GetBytes(login))}\r\n";
        }
        catch (SwarmException unusable)
        {
            throw Failure($"needs a password, but {unusable.Message}");
        }
    }
}
