using System.Net;
using Swarm.Agent.Platform;

namespace Swarm.Agent.Configuration;

/// <summary>
/// The address with which a host was set up. Without <c>advertise</c>, peers are told that address while the host has
/// it, and otherwise the source address of the route to it: the host's new address in that network, or its default one.
/// </summary>
public static class HomeAddress
{
    /// <exception cref="SwarmException">It cannot be written.</exception>
    public static void Save(string stateFolder, IPAddress address)
    {
        if (!address.Equals(Read(stateFolder)))
        {
            DurableFile.Replace(FileOf(stateFolder), $"{address}\n");
        }
    }

    /// <summary>Completes the options of an agent that listens at all addresses, and has no <c>advertise</c>.</summary>
    public static AgentOptions Apply(AgentOptions options) =>
        options.Advertise is null && HostPort.ReadAddress(options.Listen) is { } listen && HostPort.IsWildcard(listen)
        && Read(options.State) is { } home
            ? options with { Advertise = new HostPort($"{Follow(home) ?? home}", options.Port).ToString(), Home = home }
            : options;

    /// <summary>The address that stands for an earlier one of this host now; null while there is no network.</summary>
    internal static IPAddress? Follow(IPAddress home) => OwnAddress.Has(home) ? home : OwnAddress.Towards(home);

    internal static IPAddress? Read(string stateFolder) =>
        File.Exists(FileOf(stateFolder)) ? HostPort.ReadAddress(File.ReadAllText(FileOf(stateFolder)).Trim()) : null;

    private static string FileOf(string stateFolder) => Path.Combine(stateFolder, "address");
}
