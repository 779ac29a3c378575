using Swarm.Core.Primitives;

namespace Swarm.Core.Verification;

/// <summary>A signature to verify.</summary>
/// <param name="Key">The claimed signer's key.</param>
/// <param name="Statement">The signed digest; see <see cref="Statement"/>.</param>
/// <param name="Signature">The 64-byte ECDSA signature: r, then s.</param>
public readonly record struct SignatureClaim(PublicKey Key, Digest Statement, ReadOnlyMemory<byte> Signature);
