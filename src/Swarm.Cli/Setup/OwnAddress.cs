using System.Net;
using System.Net.NetworkInformation;
using System.Net.Sockets;
using Swarm.Model;

namespace Swarm.Cli.Setup;

/// <summary>Finds the address at which other hosts most likely reach this one. It sends nothing.</summary>
internal static class OwnAddress
{
    /// <summary>The source address of the route to a member, or else the address of the main interface.</summary>
    internal static IPAddress Find(HostPort? member) => (member is { } known ? Towards(known) : null) ?? OfInterfaces();

    /// <summary>Whether an endpoint has an IP address that this host lacks, as after a new DHCP lease.</summary>
    internal static bool IsForeign(string endpoint) => HostPort.Read(endpoint) is { } known
        && HostPort.ReadAddress(known.Host) is { } address && !IPAddress.IsLoopback(address)
        && !NetworkInterface.GetAllNetworkInterfaces()
            .Any(device => device.GetIPProperties().UnicastAddresses.Any(one => one.Address.Equals(address)));

    private static IPAddress? Towards(HostPort member)
    {
        try
        {
            IPAddress target = Dns.GetHostAddresses(member.Host)[0];
            using Socket probe = new(target.AddressFamily, SocketType.Dgram, ProtocolType.Udp);
            probe.Connect(target, member.Port);
            return ((IPEndPoint)probe.LocalEndPoint!).Address;
        }
        catch (Exception failure) when (failure is SocketException or ArgumentException)
        {
            // Only a proxy may know the name or the route.
            return null;
        }
    }

    private static IPAddress OfInterfaces() => (
        from device in NetworkInterface.GetAllNetworkInterfaces()
        where device.OperationalStatus is OperationalStatus.Up or OperationalStatus.Unknown
        let properties = device.GetIPProperties()
        from address in properties.UnicastAddresses.Select(one => one.Address)
        where !IPAddress.IsLoopback(address) && !address.IsIPv6LinkLocal
        orderby properties.GatewayAddresses.All(gateway => HostPort.IsWildcard(gateway.Address)), address.AddressFamily
        select address).FirstOrDefault(IPAddress.Loopback);
}
