using System.Text;

namespace Swarm.Agent.Security.Identity;

/// <summary>
/// A mutual challenge-response proof of the swarm's secret (proto/swarm/v1/peer.proto). Each proof is bound to both
/// nonces, both names and the TLS certificate, which prevents replay and man-in-the-middle attacks.
/// </summary>
/// <param name="NonceA">The caller's fresh nonce.</param>
/// <param name="NonceB">The callee's fresh nonce.</param>
/// <param name="Certificate">The fingerprint of the callee's TLS certificate.</param>
/// <param name="Caller">The caller's name.</param>
/// <param name="Callee">The callee's name.</param>
internal sealed record SecretHandshake(
    Digest NonceA, Digest NonceB, Digest Certificate, AgentId Caller, AgentId Callee)
{
    private const string HelloPurpose = "swarm hello";
    private const string EnterPurpose = "swarm enter";

    /// <summary>The callee's proof.</summary>
    internal byte[] ProveHello(SwarmSecret secret) => secret.Prove(Statement(HelloPurpose));

    /// <summary>Verifies the callee's proof.</summary>
    internal bool AcceptsHello(SwarmSecret secret, ReadOnlySpan<byte> proof) =>
        secret.Accepts(proof, Statement(HelloPurpose));

    /// <summary>The caller's proof.</summary>
    internal byte[] ProveEnter(SwarmSecret secret) => secret.Prove(Statement(EnterPurpose));

    /// <summary>Verifies the caller's proof.</summary>
    internal bool AcceptsEnter(SwarmSecret secret, ReadOnlySpan<byte> proof) =>
        secret.Accepts(proof, Statement(EnterPurpose));

    private byte[] Statement(string purpose) =>
    [
        .. Encoding.UTF8.GetBytes(purpose),
        0,
        .. NonceA.ToArray(),
        .. NonceB.ToArray(),
        .. Certificate.ToArray(),
        .. Encoding.UTF8.GetBytes(Caller.Text),
        0,
        .. Encoding.UTF8.GetBytes(Callee.Text),
    ];
}
