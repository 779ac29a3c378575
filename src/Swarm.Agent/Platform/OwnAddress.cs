using System.Globalization;
using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;

namespace Swarm.Agent.Platform;

/// <summary>Asks the kernel for the address at which others most likely reach this one. It sends nothing.</summary>
public static class OwnAddress
{
    // IPV6_ADDR_PREFERENCES and IPV6_PREFER_SRC_PUBLIC of RFC 5014, and IFA_F_TEMPORARY.
    private const int AddressPreferences = 72;
    private const int PreferPublic = 2;
    private const int Temporary = 1;

    private const string Ipv6Addresses = "/proc/net/if_inet6";

    // These are reserved for documentation, so only a default route leads to them.
    private static readonly IPAddress[] s_elsewhere = [IPAddress.Parse("203.0.113.1"), IPAddress.Parse("2001:db8::1")];

    /// <summary>The source address of the route to a host, or of the default route, or else any lasting one.</summary>
    /// <param name="host">The name or address of a member; null for a founder.</param>
    public static IPAddress Find(string? host) =>
        Resolve(host).Concat(s_elsewhere).Select(Towards).FirstOrDefault(source => source is not null)
        ?? OfInterfaces().Where(address => !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal)
            .Except(TemporaryAddresses()).OrderBy(address => address.AddressFamily).FirstOrDefault(IPAddress.Loopback);

    /// <summary>Whether this host has an address, which it may lose with a DHCP lease.</summary>
    public static bool Has(IPAddress address) =>
        IPAddress.IsLoopback(address) || address.Equals(Towards(address)) || NetworkInterface.GetAllNetworkInterfaces()
            .Any(device => device.GetIPProperties().UnicastAddresses.Any(one => one.Address.Equals(address)));

    /// <summary>The source address of the route to a target; null if there is no route.</summary>
    internal static IPAddress? Towards(IPAddress target)
    {
        try
        {
            using Socket probe = new(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            if (target.AddressFamily == AddressFamily.InterNetworkV6)
            {
                // The kernel would prefer a temporary address, which lasts for days only.
                probe.SetRawSocketOption(
                    (int)SocketOptionLevel.IPv6, AddressPreferences, BitConverter.GetBytes(PreferPublic));
            }

            // Connecting a datagram socket only looks up the route.
            probe.Connect(target, port: 1);
            IPAddress source = ((IPEndPoint)probe.LocalEndPoint!).Address;
            return HostPort.IsWildcard(source) || (source.IsIPv6LinkLocal && !target.IsIPv6LinkLocal) ? null : source;
        }
        catch (SocketException)
        {
            return null;
        }
    }

    private static IPAddress[] Resolve(string? host)
    {
        try
        {
            return host is null ? [] : Dns.GetHostAddresses(host);
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            // Only a proxy may know the name.
            return [];
        }
    }

    private static IEnumerable<IPAddress> OfInterfaces() =>
        from device in NetworkInterface.GetAllNetworkInterfaces()
        where device.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
        from one in device.GetIPProperties().UnicastAddresses
        select one.Address;

    // Each line has the address, the interface, the prefix length, the scope and the flags, all in hexadecimal.
    private static IEnumerable<IPAddress> TemporaryAddresses() =>
        from line in File.Exists(Ipv6Addresses) ? File.ReadAllLines(Ipv6Addresses) : []
        let fields = line.Split(' ', StringSplitOptions.RemoveEmptyEntries)
        where (int.Parse(fields[4], NumberStyles.HexNumber, CultureInfo.InvariantCulture) & Temporary) != 0
        select new IPAddress(Convert.FromHexString(fields[0]));
}
