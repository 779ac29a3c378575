using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Contracts;

namespace Swarm.Agent.Peers.Routing;

/// <summary>What the parts of an agent's routing share.</summary>
/// <param name="Identity">This agent.</param>
/// <param name="Options">The timeouts, the proxy, and whether to forward.</param>
/// <param name="OwnPort">Returns the address at which this agent reaches its own port.</param>
/// <param name="Log">The logger.</param>
/// <param name="Time">The clock.</param>
internal sealed record RoutingSettings(
    PeerIdentity Identity, PeerOptions Options, Func<HostPort> OwnPort, ILogger Log, TimeProvider Time)
{
    /// <summary>Whether the lab emulates a network above the sockets.</summary>
    internal bool IsEmulated { get; init; }

    /// <summary>Whether the agent's port takes both IPv4 and IPv6.</summary>
    internal bool IsDualStack { get; init; }

    internal string Self => Identity.Self.Text;

    /// <summary>Whether an address leads to this agent, as the loopback address of another host's member may.</summary>
    internal bool IsOwn(string address) =>
        OwnPort() is var own && (address == $"{own}" || (IsDualStack && address == $"127.0.0.1:{own.Port}"));
}
