using System.Net;
using Swarm.Agent.Configuration;
using Swarm.Model;

namespace Swarm.Cli.Agent;

/// <summary>
/// Finds the ports and addresses in an agent's settings that cannot work. A start refuses only those that it needs at
/// once and warns of the others, because released versions start with them.
/// </summary>
internal static class AddressChecks
{
    /// <exception cref="HostConfigurationException">There is a fatal problem, or any in a strict check.</exception>
    internal static void Require(AgentOptions options, bool isStrict)
    {
        if (Of(options).Where(one => isStrict || one.IsFatal).Select(one => one.Text).ToArray() is [_, ..] problems)
        {
            throw new HostConfigurationException(string.Join('\n', problems));
        }
    }

    internal static IEnumerable<(string Text, bool IsFatal)> Of(AgentOptions options)
    {
        if (HostPort.ReadAddress(HostPort.Read(options.Advertise ?? "")?.Host) is { } host && HostPort.IsWildcard(host))
        {
            yield return (
                $"The setting 'advertise' is '{options.Advertise}', which no other agent can dial. Write this host's "
                + "name or address there; the address for all interfaces belongs in 'listen'.",
                false);
        }

        Dictionary<int, string> taken = new() { [options.Port] = "port" };
        if (options.Metrics.Port is { } metrics && Overlap(options.Listen, options.Metrics.Listen))
        {
            taken.TryAdd(metrics, "metrics.port");
        }

        foreach ((string key, int? port, bool isNeeded) in OtherPorts(options))
        {
            if (port is < 1 or > ushort.MaxValue)
            {
                yield return ($"The setting '{key}' is {port}; 1 to 65535 is allowed.", isNeeded && port != 0);
            }
            else if (port is { } number && !taken.TryAdd(number, key))
            {
                yield return (
                    $"The settings '{taken[number]}' and '{key}' both use port {port}. Change one.", isNeeded);
            }
        }
    }

    private static IEnumerable<(string Key, int? Port, bool IsNeeded)> OtherPorts(AgentOptions options)
    {
        foreach (int port in options.GetRelayPorts())
        {
            yield return ("relays", port, true);
        }

        if (options.Pool.Url is null)
        {
            yield return ("broker.port", options.Broker.Port, StateFolder.IsOfFounder(options));
            yield return ("broker.replicaPort", options.Broker.ReplicaPort, false);
            yield return ("broker.routePort", options.Broker.RoutePort, false);
        }
    }

    private static bool Overlap(string first, string second) => first == second
        || new[] { first, second }.Select(HostPort.ReadAddress).OfType<IPAddress>().Any(HostPort.IsWildcard);
}
