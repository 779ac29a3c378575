using Swarm.Agent.Security.Certificates;

namespace Swarm.Agent.Peers.Contracts;

/// <summary>The result of a handshake with a peer.</summary>
/// <param name="Welcome">The peer's description of the swarm.</param>
/// <param name="Certificate">Its validated certificate.</param>
internal sealed record PeerSession(PeerWelcome Welcome, CertificateVerdict Certificate);
