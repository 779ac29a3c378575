using Microsoft.Extensions.Logging;
using Swarm.Agent.Configuration;
using Swarm.Agent.Peers.Routing;
using Swarm.Agent.Security.Trust;
using Swarm.Core.Primitives;

namespace Swarm.Agent.Peers.Links;

/// <summary>Settings shared by all links of an agent.</summary>
/// <param name="IncarnatedAsync">Completes once this agent has an incarnation; links wait for it.</param>
/// <param name="Self">Returns this agent's current member key.</param>
/// <param name="Certificates">Closes a link when the peer's certificate becomes invalid.</param>
/// <param name="Routes">The paths to the peers.</param>
/// <param name="Options">The timeouts.</param>
/// <param name="Log">The logger.</param>
/// <param name="Time">The clock.</param>
internal sealed record LinkSettings(
    Func<CancellationToken, Task> IncarnatedAsync,
    Func<MemberKey> Self,
    CertificateMonitor Certificates,
    RouteTable Routes,
    PeerOptions Options,
    ILogger Log,
    TimeProvider Time)
{
    /// <summary>Counts the links that are not open.</summary>
    internal required Func<int> CountClosed { get; init; }
}
