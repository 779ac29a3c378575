using Swarm.Agent.Identity;

namespace Swarm.Agent.Peers;

/// <summary>The result of a handshake with a peer.</summary>
/// <param name="Welcome">The peer's description of the swarm.</param>
/// <param name="Certificate">Its validated certificate.</param>
internal sealed record PeerSession(PeerWelcome Welcome, CertificateVerdict Certificate);
