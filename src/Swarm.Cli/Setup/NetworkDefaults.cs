using System.Net;
using System.Net.Sockets;
using Swarm.Cli.Agent;
using Swarm.Cli.Configuration;
using Swarm.Model;

namespace Swarm.Cli.Setup;

/// <summary>The addresses and ports of an agent that <c>swarm init</c> or <c>swarm join</c> sets up.</summary>
internal static class NetworkDefaults
{
    /// <summary>The ports of the log, which follow the agent's own.</summary>
    internal static IReadOnlyList<string> BrokerPorts { get; } =
        ["Broker:Port", "Broker:ReplicaPort", "Broker:RoutePort"];

    /// <summary>The settings to add to the user's.</summary>
    /// <param name="given">The user's settings.</param>
    /// <param name="port">The agent's port.</param>
    /// <param name="own">The address of this host. It is not a setting, because only those are fixed.</param>
    internal static IEnumerable<(string Key, string Value)> For(AgentSettings given, int port, IPAddress own)
    {
        IPAddress listen = HostPort.ReadAddress(given.Get("Listen"))
            ?? (IPAddress.IsLoopback(own) ? own
                : own.AddressFamily == AddressFamily.InterNetworkV6 ? IPAddress.IPv6Any : IPAddress.Any);
        return BrokerPorts.Select((key, i) => (Key: key, Value: $"{port + 1 + i}"))
            .Where(one => given.SourceOf(one.Key) is not { } source
                || (source == SettingSource.Remembered && RememberedSettings.IsMoved(given)))
            .Concat([("Listen", $"{listen}"), ("Port", $"{port}")]);
    }
}
