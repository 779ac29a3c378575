using System.Net;
using System.Net.Sockets;
using Swarm.Agent.Configuration;
using Swarm.Agent.Hosting;
using Swarm.Agent.Platform;
using Swarm.Model;

namespace Swarm.Cli.Agent;

/// <summary>Chooses and checks the ports of an agent.</summary>
internal static class AgentPorts
{
    private const string PortFileName = "port";

    // The three ports after an agent's own are for the log, and stay unbound until the agent hosts it.
    private const int BlockSize = 4;

    /// <summary>The port that <c>port: 0</c> chose last; null if there is none.</summary>
    internal static int? Saved(string state) =>
        Path.Combine(state, PortFileName) is var file && File.Exists(file)
        && int.TryParse(File.ReadAllText(file), out int port) ? port : null;

    /// <summary>Chooses a port and stores it, so that peers find this agent there after a restart.</summary>
    /// <param name="count">How many ports in a row it needs.</param>
    internal static int ChooseAndSave(string state, IPAddress address, int count = 1)
    {
        if (Saved(state) is { } kept && Enumerable.Range(kept, count).All(one => Probe(address, one) is null))
        {
            return kept;
        }

        // The server binds the port seconds later. Until then any outgoing connection could take an ephemeral port, so
        // this range lies below those, and below the broker's.
        IEnumerable<int> blocks =
            Enumerable.Range(0, 100).Select(_ => Random.Shared.Next(12_000, 20_000) / BlockSize * BlockSize);
        int port = blocks.FirstOrDefault(
            first => Enumerable.Range(first, count).All(one => Probe(address, one) is null && PortClaim.TryTake(one)));
        if (port == 0)
        {
            using Socket probe = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            probe.Bind(new IPEndPoint(address, 0));
            port = ((IPEndPoint)probe.LocalEndPoint!).Port;
        }

        File.WriteAllText(Path.Combine(state, PortFileName), port.ToString());
        return port;
    }

    internal static void RequireFreeForMetrics(string listen, int port)
    {
        if (Probe(IPAddress.Parse(listen), port) is { } refused)
        {
            throw new HostConfigurationException(
                $"The metrics port {port} of {listen} cannot be bound: {refused.Message}. Correct 'metrics.port' or "
                + "'metrics.listen'.");
        }
    }

    internal static void RequireFree(IPAddress address, int port)
    {
        if (Probe(address, port) is { } refused)
        {
            throw new HostConfigurationException(refused.SocketErrorCode switch
            {
                SocketError.AddressAlreadyInUse =>
                    $"Port {port} is in use by another program. Choose another with --port PORT; 0 takes any free one. "
                    + "If 'advertise' is set, as it is after 'swarm init' or 'join', change its port too.",
                SocketError.AccessDenied => $"{DescribePrivileged(port)}.",
                _ => $"{(port == 0 ? "The address" : $"Port {port} of")} {address} cannot be bound: {refused.Message}. "
                    + "Correct 'port' or 'listen'.",
            });
        }
    }

    /// <summary>The error for a port that this account may not bind.</summary>
    internal static string DescribePrivileged(int port) =>
        $"Port {port} needs a privilege. Choose one above 1023, forward {port} to it and set 'advertise'; or give the "
        + "agent's system unit AmbientCapabilities=CAP_NET_BIND_SERVICE";

    /// <summary>Why a port of the log's server cannot be bound; null if it can.</summary>
    internal static string? GetBrokerError(IPAddress address, string key, int port) =>
        Probe(address, port) is { } refused
            ? $"Port {port} of {address} cannot be bound: {refused.Message}. Set '{key}' to another." : null;

    /// <summary>The same for the ports that the next start would open for the log.</summary>
    internal static IEnumerable<string> GetBrokerErrors(AgentOptions options) =>
        HostPort.ReadAddress(options.Listen) is not { } address ? []
        : StartCheck.FindNewBrokerPorts(options, StateFolder.IsOfFounder(options))
            .Select(one => GetBrokerError(address, one.Key, one.Port)).OfType<string>();

    /// <summary>The error from binding the port; null if it is free.</summary>
    internal static SocketException? Probe(IPAddress address, int port)
    {
        try
        {
            using Socket probe = new(address.AddressFamily, SocketType.Stream, ProtocolType.Tcp);
            if (address.Equals(IPAddress.IPv6Any))
            {
                probe.DualMode = true;
            }

            // As the server itself does: a port whose last connections are still closing counts as free.
            probe.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.ReuseAddress, true);
            probe.Bind(new IPEndPoint(address, port));
            return null;
        }
        catch (SocketException refused)
        {
            return refused;
        }
    }
}
